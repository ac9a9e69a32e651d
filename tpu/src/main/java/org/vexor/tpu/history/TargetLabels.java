package org.vexor.tpu.history;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.vexor.tpu.send.TpuTarget;

/// A direct-mapped cache of [TpuTarget#toString], which keeps Base58 encoding off the send path.
/// Thread-safe.
final class TargetLabels {
  /// A power of two, well above the number of leaders that a sender addresses at one time.
  private static final int CAPACITY = 64;

  private final AtomicReferenceArray<Label> labels = new AtomicReferenceArray<>(CAPACITY);

  private record Label(TpuTarget target, String text) {}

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
