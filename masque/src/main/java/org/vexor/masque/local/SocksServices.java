package org.vexor.masque.local;

import java.util.Optional;
import org.vexor.masque.client.MasqueClient;
import org.vexor.quic.DatagramTransport;

/// The state that the connections of a [SocksServer] share.
///
/// @param udp the transport for UDP associations
/// @param login the required credentials; empty disables authentication
record SocksServices(
    MasqueClient client,
    DatagramTransport udp,
    ListenerLimits limits,
    Optional<SocksLogin> login,
    TunnelObserver listener,
    ListenerCounters counters) {}
