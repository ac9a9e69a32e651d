package org.vexor.turbine.tvu;

import java.util.Optional;
import org.agrona.concurrent.Agent;
import org.vexor.packet.frame.ByteRing;

/// A stage of the shred receive pipeline. It is an [Agent] whose `doWork` throws no checked
/// exception.
interface Stage extends Agent {
  @Override
  int doWork();

  /// The queue that this stage reads; empty if it reads a packet engine.
  default Optional<ByteRing> input() {
    return Optional.empty();
  }

  default StageOutputs outputs() {
    return StageOutputs.NONE;
  }
}
