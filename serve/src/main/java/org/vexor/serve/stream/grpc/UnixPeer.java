package org.vexor.serve.stream.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerTransportFilter;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import org.jspecify.annotations.Nullable;

/// The address of one connection to a Unix socket. The limits tell connections apart by their
/// addresses, and those of a Unix socket's clients are all equal, but distinct objects.
final class UnixPeer extends SocketAddress {
  private static final long serialVersionUID = 1L;

  /// Replaces the remote address of each connection to a Unix socket.
  static final ServerTransportFilter FILTER =
      new ServerTransportFilter() {
        @Override
        public Attributes transportReady(Attributes attributes) {
          return attributes.toBuilder()
              .set(
                  Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
                  distinct(attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)))
              .build();
        }
      };

  private final UnixDomainSocketAddress address;

  private UnixPeer(UnixDomainSocketAddress address) {
    this.address = address;
  }

  /// Returns a channel's remote address in a form that equals that of no other channel.
  static @Nullable SocketAddress distinct(@Nullable SocketAddress remote) {
    return remote instanceof UnixDomainSocketAddress unix ? new UnixPeer(unix) : remote;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // compares identity
  public boolean equals(Object other) {
    return other instanceof UnixPeer peer && peer.address == address;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(address);
  }

  @Override
  public String toString() {
    return "unix";
  }
}
