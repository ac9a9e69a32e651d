package org.vexor.tpu.history;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.vexor.tpu.send.TpuTarget;

/// Caches the result of [TpuTarget#toString], so that the send path does not have to encode a
/// leader's identity in Base58 for each event. The cache is direct-mapped: a target's hash code
/// selects one array element, and the target replaces any other target stored there. Thread-safe.
final class TargetLabels {
  /// The number of cache entries. It must be a power of two, and is well above the number of
  /// leaders that a sender addresses at one time.
  private static final int CAPACITY = 64;

  private final AtomicReferenceArray<Label> labels = new AtomicReferenceArray<>(CAPACITY);

  private record Label(TpuTarget target, String text) {}

  /// Returns `target.toString()`, from the cache if possible.
  String of(TpuTarget target) {
    int index = target.hashCode() & (CAPACITY - 1);
    Label label = labels.get(index);
    if (label == null || !label.target().equals(target)) {
      label = new Label(target, target.toString());
      labels.set(index, label);
    }
    return label.text();
  }
}
