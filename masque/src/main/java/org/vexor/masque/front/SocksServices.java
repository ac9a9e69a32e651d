package org.vexor.masque.front;

import java.util.Optional;
import org.vexor.masque.client.MasqueClient;
import org.vexor.quic.DatagramTransport;

/// The state that the connections of a [SocksFront] share.
///
/// @param udp the transport for UDP associations
/// @param login the required credentials; empty disables authentication
record SocksServices(
    MasqueClient client,
    DatagramTransport udp,
    FrontLimits limits,
    Optional<SocksLogin> login,
    FrontListener listener,
    FrontCounters counters) {}
