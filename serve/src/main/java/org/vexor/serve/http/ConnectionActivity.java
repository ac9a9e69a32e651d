package org.vexor.serve.http;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.time.Duration;

/// The calls of one connection, by which a [ConnectionLimit] selects the connection to evict.
/// Thread-safe.
public final class ConnectionActivity {
  private static final AttributeKey<ConnectionActivity> KEY =
      AttributeKey.valueOf(ConnectionActivity.class, "activity");

  /// The time for the handshakes and the first call, during which a connection is not idle.
  private static final long GRACE_NS = Duration.ofSeconds(1).toNanos();

  private int calls;
  private boolean isRejected;
  private long idleFromNs = System.nanoTime() + GRACE_NS;

  private ConnectionActivity() {}

  public static ConnectionActivity of(Channel connection) {
    if (connection.attr(KEY).get() == null) {
      var _ = connection.attr(KEY).setIfAbsent(new ConnectionActivity());
    }
    return connection.attr(KEY).get();
  }

  /// Protects the connection from eviction until the matching [#endCall].
  public synchronized void beginCall() {
    calls++;
    isRejected = false;
  }

  public synchronized void endCall() {
    calls--;
    idleFromNs = System.nanoTime();
  }

  /// Records that the latest call has failed authentication.
  public synchronized void reject() {
    isRejected = true;
  }

  /// Restarts the grace period, after an upgrade to another protocol.
  synchronized void restartGracePeriod() {
    idleFromNs = System.nanoTime() + GRACE_NS;
  }

  /// The connection with the highest rank is evicted first. The rank is the idle time, which is
  /// negative during the grace period. Rejected connections rank above all others, and one with a
  /// call in progress has `Long.MIN_VALUE`.
  synchronized long evictionRank(long nowNs) {
    return calls > 0 ? Long.MIN_VALUE : nowNs - idleFromNs + (isRejected ? Long.MAX_VALUE / 2 : 0);
  }
}
