package org.vexor.masque.proxy.tunnel;

import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.vexor.quic.tls.PeerIdentity;

/// The peer of a connection. Queried per request, because a QUIC address can change and the
/// handshake may be incomplete when the connection is set up.
public record Client(Supplier<InetSocketAddress> address, Supplier<PeerIdentity> identity) {}
