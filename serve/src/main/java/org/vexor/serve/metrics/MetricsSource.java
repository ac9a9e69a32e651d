package org.vexor.serve.metrics;

/// A component that writes its own Prometheus metrics. [#write] may be called from any thread, and
/// must not block.
@FunctionalInterface
interface MetricsSource {
  void write(Exposition out);
}
