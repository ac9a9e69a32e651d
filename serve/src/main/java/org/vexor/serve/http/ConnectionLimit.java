package org.vexor.serve.http;

import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.Map;

/// The connection limit of an HTTP or gRPC server. At the limit, a new connection evicts one
/// without a call in progress, in the order of [ConnectionActivity#evictionRank]. Addresses are
/// ignored, since all clients of a load balancer have the same one. Thread-safe.
public final class ConnectionLimit {
  private final int limit;
  private final Refusals refusals;
  private final Map<Channel, ConnectionActivity> connections = new HashMap<>();

  public ConnectionLimit(int limit, Refusals refusals) {
    this.limit = limit;
    this.refusals = refusals;
  }

  /// Admits a connection, or returns false if the caller must refuse it.
  public synchronized boolean admit(Channel connection) {
    if (connections.size() >= limit && !evictFor(connection)) {
      return false;
    }
    connections.put(connection, ConnectionActivity.of(connection));
    var _ = connection.closeFuture().addListener(_ -> remove(connection));
    return true;
  }

  private synchronized void remove(Channel connection) {
    connections.remove(connection);
  }

  private boolean evictFor(Channel newConnection) {
    long nowNs = System.nanoTime();
    Channel victim = null;
    long highestRank = Long.MIN_VALUE;
    for (Map.Entry<Channel, ConnectionActivity> entry : connections.entrySet()) {
      long rank = entry.getValue().evictionRank(nowNs);
      if (rank > highestRank) {
        highestRank = rank;
        victim = entry.getKey();
      }
    }
    String reached =
        "%s is at its limit of %d connections".formatted(newConnection.localAddress(), limit);
    if (victim == null) {
      refusals.refuseConnection(reached + ", and each has a call in progress");
      return false;
    }
    if (highestRank < 0) {
      refusals.refuseConnection(reached + ", and closes new ones before their first call");
    } else {
      refusals.warn(
          Refusals.Limit.IDLE_CONNECTIONS,
          reached + "; closed the idle connection from " + victim.remoteAddress());
    }
    connections.remove(victim);
    close(victim);
    return true;
  }

  /// Sends GOAWAY and close_notify where they apply, but does not wait for the peer.
  private static void close(Channel connection) {
    connection
        .eventLoop()
        .execute(
            () -> {
              var _ = connection.close();
              connection.unsafe().close(connection.voidPromise());
            });
  }
}
