/// Prometheus metrics and health checks ([MetricsSite]). [MetricCatalog] declares the metrics that
/// components report in their status; other metrics are declared where they are written.
///
/// A scrape only reads published counters, and never blocks a packet thread.
@NullMarked
package org.vexor.serve.metrics;

import org.jspecify.annotations.NullMarked;
