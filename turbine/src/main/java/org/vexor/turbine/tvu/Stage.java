package org.vexor.turbine.tvu;

import org.agrona.concurrent.Agent;

/// A stage of the shred receive pipeline. It is an [Agent] whose `doWork` throws no checked
/// exception.
interface Stage extends Agent {
  @Override
  int doWork();
}
