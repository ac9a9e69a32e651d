package org.vexor.turbine.tvu;

import org.vexor.packet.frame.ByteRing;

/// The queues that a stage writes. The stage reads no input while one is half full, so that a burst
/// waits in the much larger receive buffers, and the other half takes the batches in progress.
final class StageOutputs {
  static final StageOutputs NONE = new StageOutputs();

  private final ByteRing[] rings;

  StageOutputs(ByteRing... rings) {
    this.rings = rings;
  }

  boolean isCongested() {
    for (ByteRing ring : rings) {
      if (ring.isHalfFull()) {
        return true;
      }
    }
    return false;
  }

  /// Wakes the stages that have input.
  void signal() {
    for (ByteRing ring : rings) {
      if (!ring.isEmpty()) {
        ring.signal();
      }
    }
  }
}
