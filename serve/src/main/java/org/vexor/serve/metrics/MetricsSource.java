package org.vexor.serve.metrics;

/// Adds current metrics to an [Exposition]. Implementations are thread-safe.
@FunctionalInterface
public interface MetricsSource {
  void write(Exposition out);
}
