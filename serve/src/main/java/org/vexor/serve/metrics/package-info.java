/// Prometheus metrics and health checks ([MetricsSite]). Components declare the metrics of their
/// status with `Metrics`; other metrics are declared where they are written.
///
/// A scrape only reads published counters, and never blocks a packet thread.
@NullMarked
package org.vexor.serve.metrics;

import org.jspecify.annotations.NullMarked;
