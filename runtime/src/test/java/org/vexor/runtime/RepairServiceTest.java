package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.verify.SlotLeaders;

class RepairServiceTest {
  /// Slots 0 to 399, with another leader in each window of four.
  private static final SlotLeaders SCHEDULE =
      (slot, target) -> {
        leaderOf(slot).copyTo(target, 0);
        return slot < 400;
      };

  private static Pubkey leaderOf(long slot) {
    byte[] key = new byte[Pubkey.LENGTH];
    key[0] = (byte) (slot / 4);
    return Pubkey.of(key);
  }

  @Test
  void avoidsTheLeaderThatFollowsTwoSkippedWindows() {
    assertEquals(
        Set.of(leaderOf(103), leaderOf(104), leaderOf(108), leaderOf(112)),
        RepairService.leaders(SCHEDULE, 103, -1));
  }

  @Test
  void avoidsTheLeaderThatFollowsAnIncompleteWindow() {
    assertEquals(
        Set.of(leaderOf(100), leaderOf(104), leaderOf(108)),
        RepairService.leaders(SCHEDULE, 100, -1));
  }

  @Test
  void avoidsTheLeadersOfASlotInRepairAboveAStalledHead() {
    assertEquals(
        Set.of(
            leaderOf(100),
            leaderOf(104),
            leaderOf(108),
            leaderOf(240),
            leaderOf(244),
            leaderOf(248)),
        RepairService.leaders(SCHEDULE, 100, 240));
    assertEquals(
        RepairService.leaders(SCHEDULE, 100, -1), RepairService.leaders(SCHEDULE, 100, 20));
  }

  @Test
  void avoidsNobodyBeforeTheFirstShredOrBeyondTheSchedule() {
    assertEquals(Set.of(), RepairService.leaders(SCHEDULE, -1, -1));
    assertEquals(Set.of(leaderOf(398)), RepairService.leaders(SCHEDULE, 398, -1));
  }
}
