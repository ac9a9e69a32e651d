package org.vexor.serve.http;

import io.netty.channel.Channel;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts, for each limit, the requests that a server refused and the connections that it closed.
/// Thread-safe.
public final class Refusals {
  private static final System.Logger LOG = System.getLogger(Refusals.class.getName());

  private final AtomicLongArray counts = new AtomicLongArray(Limit.values().length);

  /// The limits of the HTTP server and of JSON-RPC.
  public enum Limit {
    URL_LENGTH,
    HEADER_SIZE,
    REQUEST_SIZE,
    REQUEST_TIMEOUT,
    CONNECTIONS,
    MESSAGE_SIZE,
    PING_TIMEOUT,
    WRITE_TIMEOUT,
    CLIENT_BUFFER,
    TOTAL_BUFFER,
    JSON_DEPTH,
    BATCH_SIZE,
    SUBSCRIPTIONS,
    CONCURRENT_CALLS;

    /// The label value in metrics.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Counts a refusal. It remains up to the caller to respond to the client or to close the
  /// connection.
  public void add(Limit limit) {
    counts.incrementAndGet(limit.ordinal());
  }

  /// Closes a connection that has exceeded `limit` and cannot be sent an error response, and counts
  /// the refusal. To avoid flooding the log, a warning is logged only when the count for this limit
  /// is a power of two.
  void disconnect(Channel channel, Limit limit, String reason) {
    long count = counts.incrementAndGet(limit.ordinal());
    if (Long.bitCount(count) == 1) {
      LOG.log(
          System.Logger.Level.WARNING,
          "closed the connection from %s: %s (%d so far)"
              .formatted(channel.remoteAddress(), reason, count));
    }
    var _ = channel.close();
  }

  public long count(Limit limit) {
    return counts.get(limit.ordinal());
  }
}
