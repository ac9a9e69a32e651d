package org.vexor.serve.dashboard;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.runtime.health.Problem;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.metrics.Exposition;
import org.vexor.serve.metrics.MetricsSite;
import org.vexor.serve.metrics.MetricsSource;
import org.vexor.serve.metrics.ProcessMetrics;

/// The monitoring sources of a running program: its dashboard feed, metrics and readiness.
///
/// @param feed the dashboard's event stream; the code that created it closes it
/// @param metrics the metrics that no status row declares
/// @param problem supplies the reason why the program is not ready; empty if it is ready
/// @param ports the same for each port that serves clients, by its name in `/readyz/NAME`
public record MonitoringSources(
    PageFeed feed,
    MetricsSource metrics,
    Supplier<Optional<Problem>> problem,
    Map<String, Supplier<Optional<Problem>>> ports) {
  /// Creates the sources of a program whose ports have no verdicts of their own.
  public MonitoringSources(
      PageFeed feed, MetricsSource metrics, Supplier<Optional<Problem>> problem) {
    this(feed, metrics, problem, Map.of());
  }

  /// Returns the program, component and process metrics in the Prometheus text exposition format.
  public String exposition() {
    return Exposition.of(
        metrics, out -> feed.writeMetrics(out, problem.get().isEmpty()), new ProcessMetrics());
  }

  /// Adds the topics `history` and `ready` to the feed. Further calls have no effect.
  public void startSampling() {
    feed.startSampling(problem);
  }

  /// Creates the HTTP routes of the dashboard, metrics and health checks, and calls
  /// [#startSampling].
  ///
  /// @throws IOException if a resource is missing from the jar
  public HttpSite site() throws IOException {
    startSampling();
    HttpSite site = MetricsSite.addRoutes(new HttpSite(), this::exposition, problem);
    ports.forEach((name, reason) -> MetricsSite.addReadiness(site, "/readyz/" + name, reason));
    return PageSite.addRoutes(site, feed, /* isAuthenticated= */ false);
  }
}
