package org.vexor.tpu.send;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.quic.cache.ConnectionCache;
import org.vexor.quic.cache.Target;

/// The queue of send attempts for one target leader, and the leader's connection (a
/// [LeaderConnection]) if one is open.
///
/// Any thread may enqueue. The connection's event loop dequeues. While there is no connection, the
/// sender's timer calls [#expire] to drop the attempts that have waited too long.
final class TargetQueue {
  /// The minimum interval between lookups in the connection cache, which take a lock.
  private static final long TOUCH_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final String HANDSHAKE_PENDING = "the handshake has not completed";

  private final Target target;
  private final SenderCounters counters;
  private final SenderOptions options;
  private final AttemptQueue waiting;

  /// The open connections; the last one is the active one, which sends the queued attempts. There
  /// are two while the connection is moving to a better route.
  private final List<LeaderConnection> connections = new ArrayList<>();

  private volatile @Nullable LeaderConnection active;
  private volatile long touchedNs;
  private volatile String lastFailure = HANDSHAKE_PENDING;

  TargetQueue(Target target, SenderCounters counters, SenderOptions options, long nowNs) {
    this.target = target;
    this.counters = counters;
    this.options = options;
    this.waiting = new AttemptQueue(options.waiting());
    this.touchedNs = nowNs - 2 * TOUCH_INTERVAL_NS;
  }

  SenderCounters counters() {
    return counters;
  }

  /// Returns the attempts that are waiting to be sent.
  AttemptQueue waiting() {
    return waiting;
  }

  /// Queues an attempt. If the queue is full, this or another attempt is reported as lost.
  void add(SendAttempt attempt) {
    SendAttempt dropped = waiting.add(attempt);
    if (dropped != null) {
      counters.onLost(dropped, LossReason.QUEUE_FULL, "");
    }
    wake();
  }

  /// Marks the connection as used in the cache, which starts connecting if it has no entry for the
  /// target. Does nothing if that was last done less than [#TOUCH_INTERVAL_NS] ago.
  void touch(ConnectionCache cache, long nowNs) {
    if (nowNs - touchedNs < TOUCH_INTERVAL_NS) {
      return;
    }
    touchedNs = nowNs;
    var _ = cache.find(target);
  }

  /// Records the cause to report for attempts that time out without a connection.
  void connectionFailed(String cause) {
    lastFailure = cause;
  }

  void clearFailure() {
    lastFailure = HANDSHAKE_PENDING;
  }

  /// Makes the active connection drain the queue.
  private void wake() {
    LeaderConnection connection = active;
    if (connection != null) {
      connection.wake();
    }
  }

  /// Makes a new connection the active one.
  void opened(LeaderConnection connection) {
    synchronized (connections) {
      clearFailure();
      connections.add(connection);
      active = connection;
    }
  }

  boolean isConnected() {
    return active != null;
  }

  LeaderLink link() {
    LeaderConnection connection = active;
    return connection == null
        ? new LeaderLink(OptionalLong.empty(), OptionalLong.empty(), lastFailure)
        : connection.link();
  }

  /// Returns whether a connection is the active one. A connection on a better route may have
  /// replaced it.
  boolean isActive(LeaderConnection connection) {
    return active == connection;
  }

  /// Removes a closed connection. If it had replaced a connection that is still open, the older
  /// connection becomes active again.
  void closed(LeaderConnection connection, String reason) {
    synchronized (connections) {
      connections.remove(connection);
      if (connections.isEmpty()) {
        lastFailure = reason;
        active = null;
      } else {
        active = connections.getLast();
      }
    }
    wake();
  }

  /// Checks the connection's timeouts. Without a connection, drops the attempts that have timed
  /// out.
  void expire(ConnectionCache cache, long nowNs) {
    LeaderConnection connection = active;
    if (connection != null) {
      connection.checkTimeouts(nowNs);
    }
    if (waiting.isEmpty() || connection != null) {
      return;
    }
    touch(cache, nowNs);
    long cutoffNs = nowNs - options.unreachableTimeout().toNanos();
    for (SendAttempt timedOut : waiting.pollOlder(cutoffNs)) {
      counters.onLost(timedOut, LossReason.NO_CONNECTION, lastFailure);
    }
  }

  /// Returns whether this queue is empty, has no connection, and has been unused for longer than
  /// `idleTimeoutNs`.
  boolean isUnused(long nowNs, long idleTimeoutNs) {
    return waiting.isEmpty() && active == null && nowNs - touchedNs > idleTimeoutNs;
  }

  /// Reports all queued attempts as lost.
  void close() {
    SendAttempt next = waiting.poll();
    while (next != null) {
      counters.onLost(next, LossReason.CLOSED, "");
      next = waiting.poll();
    }
  }
}
