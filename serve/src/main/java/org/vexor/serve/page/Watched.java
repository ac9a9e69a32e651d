package org.vexor.serve.page;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.metrics.MetricsSite;
import org.vexor.serve.metrics.ProcessMetrics;

/// A running program, as people and monitoring systems look at it.
///
/// @param feed closed by who made it
/// @param metrics of its work, for Prometheus, true when asked
/// @param obstacle why it does not do its work; empty while it does
public record Watched(
    PageFeed feed, Supplier<String> metrics, Supplier<Optional<String>> obstacle) {
  /// All that Prometheus is told: the program's metrics, and what its process costs.
  public String exposition() {
    return metrics.get() + feed.metrics(obstacle.get().isEmpty()) + ProcessMetrics.text();
  }

  /// A new site with the page and the metrics.
  ///
  /// @throws IOException when the build left something out
  public HttpSite site() throws IOException {
    feed.recordHistory();
    return PageSite.on(MetricsSite.on(new HttpSite(), this::exposition, obstacle), feed);
  }
}
