package org.vexor.tpu.send;

import java.util.List;

/// Supplies the current and upcoming leaders, so that a retry goes to the leaders at the time of
/// the retry. It is called for each transaction, and must be thread-safe and fast.
@FunctionalInterface
public interface LeaderSource {
  /// Supplies no leaders: each request names its targets, and retries go to the same ones.
  LeaderSource NONE = List::of;

  /// Distinct leaders in order of preference; empty while none is known.
  List<TpuTarget> leaders();
}
