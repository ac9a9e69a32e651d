package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;

/// The client's side of a [RepairDesk], for tests in other packages.
public final class RepairDesks {
  private RepairDesks() {}

  public static RepairPlan takePlan(RepairDesk desk) {
    return Objects.requireNonNull(desk.nextPlan());
  }

  public static void deliver(RepairDesk desk, List<byte[]> shreds) {
    shreds.forEach(shred -> assertTrue(desk.deliver(shred)));
  }
}
