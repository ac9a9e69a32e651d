package org.vexor.serve.http;

import io.netty.channel.Channel;
import java.util.HashMap;
import java.util.Map;
import org.vexor.base.ClientShare;

/// The connection limit of an HTTP or gRPC server. At the limit, a new connection evicts one
/// without a call in progress, in the order of [ConnectionActivity#evictionRank]. Addresses are
/// ignored, since all clients of a load balancer have the same one. Thread-safe.
public final class ConnectionLimit {
  private final int limit;
  private final Refusals refusals;
  private final Map<Channel, ConnectionActivity> connections = new HashMap<>();
  private final Map<Channel, ConnectionActivity> webSockets = new HashMap<>();

  public ConnectionLimit(int limit, Refusals refusals) {
    this.limit = limit;
    this.refusals = refusals;
  }

  /// Admits a connection, or returns false if the caller must refuse it.
  public synchronized boolean admit(Channel connection) {
    if (connections.size() >= limit && !evictFor(connection, connections, "connections")) {
      return false;
    }
    connections.put(connection, ConnectionActivity.of(connection));
    var _ = connection.closeFuture().addListener(_ -> remove(connection));
    return true;
  }

  /// Lets an admitted connection become a WebSocket, or returns false if the caller must refuse
  /// that. WebSockets may take three quarters of the limit, so that requests always have room.
  synchronized boolean admitWebSocket(Channel connection) {
    if (!connections.containsKey(connection)
        || (webSockets.size() >= ClientShare.of(limit)
            && !evictFor(connection, webSockets, "WebSockets"))) {
      return false;
    }
    webSockets.put(connection, ConnectionActivity.of(connection));
    return true;
  }

  private synchronized void remove(Channel connection) {
    webSockets.remove(connection);
    connections.remove(connection);
  }

  private boolean evictFor(
      Channel newConnection, Map<Channel, ConnectionActivity> candidates, String kind) {
    long nowNs = System.nanoTime();
    Channel victim = null;
    long highestRank = Long.MIN_VALUE;
    for (Map.Entry<Channel, ConnectionActivity> entry : candidates.entrySet()) {
      long rank = entry.getValue().evictionRank(nowNs);
      if (rank > highestRank) {
        highestRank = rank;
        victim = entry.getKey();
      }
    }
    String reached =
        "%s is at its limit of %d %s"
            .formatted(Refusals.format(newConnection.localAddress()), candidates.size(), kind);
    if (victim == null) {
      refusals.refuseConnection(reached + ", and each has a call in progress");
      return false;
    }
    if (highestRank < 0) {
      refusals.refuseConnection(reached + ", and closes new ones before their first call");
    } else {
      refusals.warn(
          Refusals.Limit.IDLE_CONNECTIONS,
          reached + "; closed the idle connection from " + Refusals.format(victim.remoteAddress()));
    }
    remove(victim);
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
