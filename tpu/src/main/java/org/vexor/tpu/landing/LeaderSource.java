package org.vexor.tpu.landing;

import java.util.List;
import org.vexor.tpu.send.TpuTarget;

/// Supplies the current and upcoming leaders. The service queries it for each submission and each
/// retry, so it must be thread-safe and fast.
@FunctionalInterface
public interface LeaderSource {
  /// Distinct leaders in order of preference; empty while none is known.
  List<TpuTarget> leaders();

  /// Whether `target` may receive transactions. It is asked immediately before each write, in
  /// addition to [SendOptions#leaderFilter], so this must not block.
  default boolean allows(TpuTarget target) {
    return true;
  }

  /// Whether the next leader is so far ahead that it would discard a transaction. The service then
  /// accepts transactions but holds them back, without using up their retries.
  default boolean isWaiting() {
    return false;
  }
}
