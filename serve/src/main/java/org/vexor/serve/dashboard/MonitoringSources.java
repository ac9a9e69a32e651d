package org.vexor.serve.dashboard;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.metrics.MetricsSite;
import org.vexor.serve.metrics.ProcessMetrics;

/// The monitoring sources of a running program: its dashboard feed, metrics and readiness.
///
/// @param feed the dashboard's event stream; the code that created it closes it
/// @param metrics supplies the program's own metrics in the Prometheus text format
/// @param notReadyReason supplies the reason why the program is not ready; empty if it is ready
/// @param ports the same for each port that serves clients, by its name in `/readyz/NAME`
public record MonitoringSources(
    PageFeed feed,
    Supplier<String> metrics,
    Supplier<Optional<String>> notReadyReason,
    Map<String, Supplier<Optional<String>>> ports) {
  /// Creates the sources of a program whose ports have no verdicts of their own.
  public MonitoringSources(
      PageFeed feed, Supplier<String> metrics, Supplier<Optional<String>> notReadyReason) {
    this(feed, metrics, notReadyReason, Map.of());
  }

  /// Returns the program, component and process metrics in the Prometheus text exposition format.
  public String exposition() {
    return metrics.get() + feed.metrics(notReadyReason.get().isEmpty()) + ProcessMetrics.text();
  }

  /// Adds the topics `history` and `ready` to the feed. Further calls have no effect.
  public void startSampling() {
    feed.startSampling(notReadyReason);
  }

  /// Creates the HTTP routes of the dashboard, metrics and health checks, and calls
  /// [#startSampling].
  ///
  /// @throws IOException if a resource is missing from the jar
  public HttpSite site() throws IOException {
    startSampling();
    HttpSite site = MetricsSite.addRoutes(new HttpSite(), this::exposition, notReadyReason);
    ports.forEach((name, reason) -> MetricsSite.addReadiness(site, "/readyz/" + name, reason));
    return PageSite.addRoutes(site, feed, /* isAuthenticated= */ false);
  }
}
