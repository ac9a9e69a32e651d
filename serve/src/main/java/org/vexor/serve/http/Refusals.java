package org.vexor.serve.http;

import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;

/// Counts, for each limit, the requests that a server refused and the connections that it closed.
/// Thread-safe.
public final class Refusals {
  private static final System.Logger LOG = System.getLogger(Refusals.class.getName());

  /// The minimum time between the warnings of one limit, and the duration of a [#problem].
  private static final long REPORT_NS = Duration.ofSeconds(30).toNanos();

  private final AtomicLongArray counts = new AtomicLongArray(Limit.values().length);
  private final Map<Limit, Long> lastWarningNs = new EnumMap<>(Limit.class);
  private Optional<Problem> lastProblem = Optional.empty();
  private long lastProblemNs;

  /// The limits of the HTTP server and of JSON-RPC.
  public enum Limit {
    URL_LENGTH,
    HEADER_SIZE,
    REQUEST_SIZE,
    REQUEST_TIMEOUT,
    CONNECTIONS,
    IDLE_CONNECTIONS,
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

  /// Counts a refusal, and logs a rate-limited warning.
  public synchronized void warn(Limit limit, String message) {
    long count = counts.incrementAndGet(limit.ordinal());
    long nowNs = System.nanoTime();
    if (nowNs - lastWarningNs.getOrDefault(limit, nowNs - REPORT_NS) >= REPORT_NS) {
      lastWarningNs.put(limit, nowNs);
      LOG.log(System.Logger.Level.WARNING, "%s (%d so far)".formatted(message, count));
    }
  }

  /// Closes a connection that has exceeded `limit` and cannot be sent an error response.
  void disconnect(Channel channel, Limit limit, String reason) {
    warn(limit, "closed the connection from " + format(channel.remoteAddress()) + ": " + reason);
    var _ = channel.close();
  }

  /// Like [#warn], and reports a [#problem] too.
  public synchronized void degrade(Limit limit, Problem problem) {
    warn(limit, problem.reason());
    lastProblem = Optional.of(problem);
    lastProblemNs = System.nanoTime();
  }

  void refuseConnection(String reason) {
    degrade(
        Limit.CONNECTIONS,
        new Problem(reason, "find the client that leaks connections, or add a node"));
  }

  /// Why clients were refused recently; empty if none was.
  public synchronized Optional<Problem> problem() {
    return lastProblem.filter(_ -> System.nanoTime() - lastProblemNs < REPORT_NS);
  }

  public long countExceptEvictions() {
    return Stream.of(Limit.values())
        .filter(limit -> limit != Limit.IDLE_CONNECTIONS)
        .mapToLong(this::count)
        .sum();
  }

  public long count(Limit limit) {
    return counts.get(limit.ordinal());
  }

  static String format(SocketAddress address) {
    return address instanceof InetSocketAddress inet
        ? Endpoint.of(inet).toString()
        : String.valueOf(address);
  }
}
