package org.vexor.masque.proxy.tunnel;

import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.vexor.quic.tls.PeerIdentity;

/// The address and TLS identity of the client on one connection. Both are suppliers that are
/// evaluated for each request, because a QUIC client's address can change, and the handshake may be
/// incomplete when this object is created.
///
/// @param close closes the connection; thread-safe
/// @param hasAuthenticated whether a request on the connection has been admitted
public record Client(
    Supplier<InetSocketAddress> address,
    Supplier<PeerIdentity> identity,
    Runnable close,
    AtomicBoolean hasAuthenticated) {
  public Client(
      Supplier<InetSocketAddress> address, Supplier<PeerIdentity> identity, Runnable close) {
    this(address, identity, close, new AtomicBoolean());
  }
}
