package org.vexor.turbine.tvu;

import org.agrona.concurrent.Agent;

/// An agent whose `doWork` throws no checked exception.
interface Stage extends Agent {
  @Override
  int doWork();
}
