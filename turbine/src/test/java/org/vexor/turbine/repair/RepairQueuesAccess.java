package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;

/// The client's side of a [RepairQueues], for tests in other packages.
public final class RepairQueuesAccess {
  private RepairQueuesAccess() {}

  public static RepairPlan takePlan(RepairQueues repairQueues) {
    return Objects.requireNonNull(repairQueues.nextPlan());
  }

  public static void deliver(RepairQueues repairQueues, List<byte[]> shreds) {
    shreds.forEach(shred -> assertTrue(repairQueues.deliver(shred)));
  }
}
