/// The node's counters for a monitoring system: `vexor run --metrics ADDR:PORT`.
///
/// ```
///  Components, EngineStatus, IntakeCounters ─▶ NodeMetrics ─▶ Exposition ─▶ MetricsSite ─▶ GET /metrics
/// ```
///
/// Invariants: off unless asked for; reads what other threads publish and makes none of them wait.
/// Entry types: [NodeMetrics], [MetricsSite].
@NullMarked
package org.vexor.serve.metrics;

import org.jspecify.annotations.NullMarked;
