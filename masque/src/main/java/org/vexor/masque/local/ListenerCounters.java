package org.vexor.masque.local;

import java.util.concurrent.atomic.LongAdder;
import org.vexor.base.Metrics;

/// The traffic and error counters of a local listener, such as [SocksServer]. "Out" is the
/// direction from local applications to the proxy, and "in" is the reverse. Thread-safe.
public final class ListenerCounters {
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

  ListenerCounters() {}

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

  /// Returns the number of UDP flows that the tunnel limit cost: datagrams that got no tunnel, and
  /// tunnels that were evicted before their first response.
  public long flowsLostAtTunnelLimit() {
    return tunnelsRefused.sum() + tunnelsEvictedEarly.sum();
  }

  /// Connections that were refused at the connection limit.
  public long connectionsRefused() {
    return connectionsRefused.sum();
  }

  /// Returns the metrics by name. Names that end in `_now` are gauges, and the others are counters.
  /// Some error counters are omitted while they are zero, and the TCP connection metrics are
  /// omitted until the first connection arrives.
  public Metrics metrics() {
    var metrics = new Metrics();
    metrics.counter("tunnels_opened", "Tunnels opened", tunnelsOpened.sum());
    metrics.gauge("tunnels_now", "Open tunnels", tunnels());
    metrics.counter("payloads_out", "Datagrams sent into tunnels", payloadsOut.sum());
    metrics.counter("payloads_in", "Datagrams received from tunnels", payloadsIn.sum());
    metrics.counter(
        "dropped_no_tunnel_left",
        "Datagrams of new flows dropped because all tunnels were in use",
        tunnelsRefused.sum());
    metrics.counter(
        "tunnels_evicted", "Tunnels closed to admit a new one at the limit", tunnelsEvicted.sum());
    metrics.counter(
        "tunnels_evicted_early",
        "Tunnels evicted before their first response",
        tunnelsEvictedEarly.sum());
    metrics.counter("dropped_out", "Datagrams dropped on the way into a tunnel", droppedOut.sum());
    metrics.counter(
        "dropped_in", "Datagrams dropped on the way to the application", droppedIn.sum());
    metrics.counterIfPositive(
        "dropped_too_large", "Datagrams dropped because they were too large", tooLarge.sum());
    metrics.counterIfPositive("dropped_malformed", "Malformed datagrams dropped", malformed.sum());
    metrics.counterIfPositive(
        "dropped_stranger",
        "Datagrams and connections from unexpected senders",
        unexpectedSenders.sum());
    if (connectionsOpened.sum() > 0 || connectionsRefused.sum() > 0) {
      metrics.counter(
          "connections_opened", "Connections accepted from applications", connectionsOpened.sum());
      metrics.gauge(
          "connections_now",
          "Open connections from applications",
          connectionsOpened.sum() - connectionsClosed.sum());
      metrics.counterIfPositive(
          "connections_refused", "Connections refused at the limit", connectionsRefused.sum());
      metrics.counterIfPositive(
          "log_ins_refused",
          "Failed authentications of applications",
          authenticationFailures.sum());
      metrics.counterIfPositive(
          "requests_failed", "Requests of applications that failed", requestsFailed.sum());
    }
    return metrics;
  }
}
