package org.vexor.tpu.send;

import java.util.List;

/// Supplies the current and upcoming leaders. A sender queries it for each submission and each
/// retry, so it must be thread-safe and fast.
@FunctionalInterface
public interface LeaderSource {
  /// Supplies no leaders. Each request must then name its targets, and its retries go to those
  /// targets.
  LeaderSource NONE = List::of;

  /// Distinct leaders in order of preference; empty while none is known.
  List<TpuTarget> leaders();

  /// Whether `target` may receive transactions. The sender asks immediately before each write, in
  /// addition to [SenderOptions#leaderFilter], so this must not block.
  default boolean allows(TpuTarget target) {
    return true;
  }

  /// Whether the next leader is so far ahead that it would discard a transaction. The sender then
  /// accepts transactions but holds them back, without using up their retries.
  default boolean isWaiting() {
    return false;
  }
}
