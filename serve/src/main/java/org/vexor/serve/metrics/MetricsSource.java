package org.vexor.serve.metrics;

/// A component that writes its own metrics. It may be called from any thread, and must not block.
@FunctionalInterface
interface MetricsSource {
  void write(Exposition out);
}
