package org.vexor.netty;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Endpoint;

/// A direct-mapped cache of conversions between [Endpoint] and `InetSocketAddress`, so that
/// datagrams from or to a recent peer allocate nothing. Confined to the event loop.
final class PeerTable {
  /// The base 2 logarithm of the capacity. When two peers map to the same entry, one evicts the
  /// other, which only costs an allocation.
  private static final int INDEX_BITS = 12;

  private static final int CAPACITY = 1 << INDEX_BITS;

  private final @Nullable Peer[] byEndpoint = new @Nullable Peer[CAPACITY];
  private final @Nullable Peer[] byAddress = new @Nullable Peer[CAPACITY];

  private record Peer(InetSocketAddress address, Endpoint endpoint) {
    boolean matches(long high, long low, int port) {
      return endpoint.low() == low && endpoint.port() == port && endpoint.high() == high;
    }
  }

  /// Returns the socket address for an IP address and port. `high` and `low` are the two halves of
  /// the 128-bit IP address, as in [Endpoint].
  InetSocketAddress address(long high, long low, int port) {
    int index = index(Long.hashCode(high * 31 + low) * 31 + port);
    Peer peer = byEndpoint[index];
    if (peer == null || !peer.matches(high, low, port)) {
      var endpoint = new Endpoint(high, low, port);
      peer = new Peer(endpoint.toSocketAddress(), endpoint);
      byEndpoint[index] = peer;
    }
    return peer.address();
  }

  /// Returns the endpoint for a resolved address.
  Endpoint endpoint(InetSocketAddress address) {
    int index = index(address.hashCode());
    Peer peer = byAddress[index];
    if (peer == null || !peer.address().equals(address)) {
      peer = new Peer(address, Endpoint.of(address));
      byAddress[index] = peer;
    }
    return peer.endpoint();
  }

  private static int index(int hash) {
    // Multiply by 2^32 divided by the golden ratio (Fibonacci hashing), which spreads adjacent
    // addresses and ports over the table.
    return (hash * 0x9E3779B9) >>> (Integer.SIZE - INDEX_BITS);
  }
}
