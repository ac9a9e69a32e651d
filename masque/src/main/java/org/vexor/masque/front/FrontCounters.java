package org.vexor.masque.front;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.apiguardian.api.API;

/// The traffic and error counters of a local listener, such as [SocksFront]. "Out" is the direction
/// from local applications to the proxy, and "in" is the reverse. Thread-safe.
@API(status = API.Status.INTERNAL)
public final class FrontCounters {
  final LongAdder tunnelsOpened = new LongAdder();
  final LongAdder tunnelsClosed = new LongAdder();

  /// Datagrams that were dropped because the tunnel limit prevented a new tunnel.
  final LongAdder tunnelsRefused = new LongAdder();

  final LongAdder tunnelsEvicted = new LongAdder();

  /// Tunnels that were evicted while their sender was still waiting for its first response.
  final LongAdder tunnelsEvictedEarly = new LongAdder();

  final LongAdder payloadsOut = new LongAdder();
  final LongAdder payloadsIn = new LongAdder();
  final LongAdder droppedOut = new LongAdder();
  final LongAdder droppedIn = new LongAdder();
  final LongAdder tooLarge = new LongAdder();
  final LongAdder malformed = new LongAdder();

  /// Datagrams and connections that were rejected because they did not come from the client of a
  /// SOCKS association, or were not intercepted by a transparent proxy.
  final LongAdder unexpectedSenders = new LongAdder();

  final LongAdder connectionsOpened = new LongAdder();
  final LongAdder connectionsClosed = new LongAdder();
  final LongAdder connectionsRefused = new LongAdder();
  final LongAdder authenticationFailures = new LongAdder();
  final LongAdder requestsFailed = new LongAdder();

  FrontCounters() {}

  /// The number of open tunnels.
  public long tunnels() {
    return tunnelsOpened.sum() - tunnelsClosed.sum();
  }

  /// Datagrams from local applications that a tunnel accepted.
  public long payloadsOut() {
    return payloadsOut.sum();
  }

  /// Datagrams sent to local applications.
  public long payloadsIn() {
    return payloadsIn.sum();
  }

  /// Returns the number of datagrams that were dropped because they needed a new tunnel, while the
  /// tunnel limit was reached and no tunnel could be evicted.
  public long droppedAtTunnelLimit() {
    return tunnelsRefused.sum();
  }

  /// @deprecated use [#droppedAtTunnelLimit]
  @Deprecated(since = "0.3.0")
  public long tunnelsRefused() {
    return droppedAtTunnelLimit();
  }

  /// Returns the metrics by name. Names that end in `_now` are gauges, and the others are counters.
  /// Some error counters are omitted while they are zero, and the TCP connection metrics are
  /// omitted until the first connection arrives.
  public Map<String, Number> metrics() {
    var metrics = new LinkedHashMap<String, Number>();
    metrics.put("tunnels_opened", tunnelsOpened.sum());
    metrics.put("tunnels_now", tunnels());
    metrics.put("payloads_out", payloadsOut.sum());
    metrics.put("payloads_in", payloadsIn.sum());
    metrics.put("dropped_no_tunnel_left", tunnelsRefused.sum());
    metrics.put("tunnels_evicted", tunnelsEvicted.sum());
    metrics.put("tunnels_evicted_early", tunnelsEvictedEarly.sum());
    metrics.put("dropped_out", droppedOut.sum());
    metrics.put("dropped_in", droppedIn.sum());
    putIfPositive(metrics, "dropped_too_large", tooLarge);
    putIfPositive(metrics, "dropped_malformed", malformed);
    putIfPositive(metrics, "dropped_stranger", unexpectedSenders);
    if (connectionsOpened.sum() > 0 || connectionsRefused.sum() > 0) {
      metrics.put("connections_opened", connectionsOpened.sum());
      metrics.put("connections_now", connectionsOpened.sum() - connectionsClosed.sum());
      putIfPositive(metrics, "connections_refused", connectionsRefused);
      putIfPositive(metrics, "log_ins_refused", authenticationFailures);
      putIfPositive(metrics, "requests_failed", requestsFailed);
    }
    return Collections.unmodifiableMap(metrics);
  }

  /// @deprecated use [#metrics]
  @Deprecated(since = "0.3.0")
  public Map<String, Number> figures() {
    return metrics();
  }

  private static void putIfPositive(Map<String, Number> metrics, String name, LongAdder count) {
    if (count.sum() > 0) {
      metrics.put(name, count.sum());
    }
  }
}
