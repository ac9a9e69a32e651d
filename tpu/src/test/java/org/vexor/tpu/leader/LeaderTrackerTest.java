package org.vexor.tpu.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.LeaderSchedule;
import org.vexor.solana.cluster.LeaderScheduleJson;

/// Tests leader selection on a schedule with 64 slots per epoch. Leaders 0 to 15 each have one
/// window of four slots: in ascending order in even epochs, and in descending order in odd ones.
final class LeaderTrackerTest {
  private static final long SLOT_NS = SlotClock.DEFAULT_SLOT_NS;
  private static final Epochs EPOCHS = new Epochs(64, false);
  private static final int LEADER_COUNT = 16;

  private final SlotClock clock = new SlotClock(SLOT_NS);
  private final LeaderScheduleCache scheduleCache = new LeaderScheduleCache(EPOCHS);
  private final Map<Pubkey, LeaderContact> contacts = new HashMap<>();
  private final List<String> loggedMessages = new ArrayList<>();
  private final LeaderProblemLog troubleLog = new LeaderProblemLog(loggedMessages::add);
  private final LeaderTracker tracker = tracker(FanOut.DEFAULT);

  @BeforeEach
  void addContacts() {
    for (int leader = 0; leader < LEADER_COUNT; leader++) {
      setTpuPort(leader, 8_000 + leader);
    }
  }

  private LeaderTracker tracker(FanOut fanOut) {
    return new LeaderTracker(
        clock,
        scheduleCache::leader,
        identity -> Optional.ofNullable(contacts.get(identity)),
        fanOut,
        LeaderFilter.ALL);
  }

  private static Pubkey leaderKey(int leader) {
    byte[] bytes = new byte[Pubkey.LENGTH];
    bytes[0] = (byte) (leader + 1);
    return Pubkey.of(bytes);
  }

  private void setTpuPort(int leader, int port) {
    var tpu = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    contacts.put(
        leaderKey(leader),
        new LeaderContact(leaderKey(leader), Optional.of(tpu), Optional.empty(), Optional.empty()));
  }

  private static LeaderSchedule schedule(long epoch) {
    List<Pubkey> leaders = new ArrayList<>();
    for (int slot = 0; slot < 64; slot++) {
      int window = slot / Epochs.LEADER_WINDOW_SLOTS;
      leaders.add(leaderKey(epoch % 2 == 0 ? window : LEADER_COUNT - 1 - window));
    }
    return LeaderSchedule.of(EPOCHS.firstSlot(epoch), leaders);
  }

  /// Advances the clock to `slot`, and returns the plan after logging its problems.
  private LeaderPlan planAtSlot(long slot) {
    clock.observe(SlotSource.SHREDS, slot, slot * SLOT_NS);
    LeaderPlan plan = tracker.plan(slot * SLOT_NS);
    troubleLog.update(plan.problems(), List.of());
    return plan;
  }

  private static List<Pubkey> identities(List<PlannedLeader> leaders) {
    return leaders.stream().map(leader -> leader.contact().identity()).toList();
  }

  @Test
  void targetsTwoLeadersAndPreconnectsToTheNextThree() {
    scheduleCache.add(schedule(0));
    LeaderPlan plan = planAtSlot(8);
    assertEquals(List.of(leaderKey(2), leaderKey(3)), identities(plan.targets()));
    assertEquals(List.of(leaderKey(4), leaderKey(5), leaderKey(6)), identities(plan.warm()));
    assertTrue(plan.problems().isEmpty());
  }

  @Test
  void atTheEndOfAWindowTheNextLeaderIsCurrentToo() {
    scheduleCache.add(schedule(0));
    LeaderTracker singleLeaderTracker = tracker(FanOut.DEFAULT.withLeaders(1));
    clock.observe(SlotSource.SHREDS, 9, 9 * SLOT_NS);
    assertEquals(
        List.of(leaderKey(2)), identities(singleLeaderTracker.plan(9 * SLOT_NS).targets()));
    clock.observe(SlotSource.SHREDS, 10, 10 * SLOT_NS);
    assertEquals(
        List.of(leaderKey(2), leaderKey(3)),
        identities(singleLeaderTracker.plan(10 * SLOT_NS).targets()));
  }

  @Test
  void reportsAndSkipsALeaderWithoutAnAddress() {
    scheduleCache.add(schedule(0));
    contacts.remove(leaderKey(3));
    LeaderPlan plan = planAtSlot(8);
    assertEquals(List.of(leaderKey(2), leaderKey(4)), identities(plan.targets()));
    assertEquals(List.of(new LeaderProblem.NoAddress(leaderKey(3), 12)), plan.problems());
    setTpuPort(3, 9_000);
    planAtSlot(9);
    assertEquals(2, loggedMessages.size(), loggedMessages.toString());
    assertTrue(
        loggedMessages.getLast().startsWith("resolved: leader " + leaderKey(3)),
        loggedMessages.toString());
  }

  @Test
  void usesAChangedAddressAtOnce() {
    scheduleCache.add(schedule(0));
    planAtSlot(8);
    setTpuPort(2, 9_999);
    assertEquals(9_999, planAtSlot(9).targets().getFirst().contact().tpu().orElseThrow().getPort());
  }

  @Test
  void selectsLeadersAcrossAnEpochBoundary() {
    ScheduleRefresher refresher =
        new ScheduleRefresher(scheduleCache, epoch -> Optional.of(schedule(epoch)));
    assertEquals(1, refresher.doWork(10, 0));
    assertEquals(1, refresher.doWork(40, 0));
    LeaderPlan plan = planAtSlot(62);
    assertEquals(
        List.of(leaderKey(15), leaderKey(14)),
        identities(plan.targets()),
        "leader 15 has the windows on both sides of the boundary, and must be listed once");
    assertEquals(List.of(), plan.problems());
  }

  @Test
  void reportsAMissingScheduleForTheNextEpoch() {
    ScheduleRefresher refresher =
        new ScheduleRefresher(
            scheduleCache, epoch -> epoch == 0 ? Optional.of(schedule(0)) : Optional.empty());
    refresher.doWork(40, 0);
    assertTrue(refresher.failure().orElseThrow().contains("epoch 1"));
    LeaderPlan plan = planAtSlot(61);
    assertEquals(List.of(leaderKey(15)), identities(plan.targets()));
    assertEquals(List.of(new LeaderProblem.NoSchedule(64)), plan.problems());
  }

  @Test
  void retriesAFailedScheduleSourceWithBackoff() {
    int[] requestCount = new int[1];
    ScheduleRefresher refresher =
        new ScheduleRefresher(
            scheduleCache,
            epoch -> {
              if (requestCount[0]++ == 0) {
                throw new IOException("connection refused");
              }
              return Optional.of(schedule(epoch));
            });
    assertEquals(0, refresher.doWork(10, 0));
    assertTrue(refresher.failure().orElseThrow().contains("connection refused"));
    assertEquals(0, refresher.doWork(10, 500_000_000L));
    assertEquals(1, refresher.doWork(10, 1_000_000_000L));
    assertTrue(refresher.failure().isEmpty());
  }

  @Test
  void extrapolatesTheSlotAndLogsItWhenReportsStop() {
    scheduleCache.add(schedule(0));
    clock.observe(SlotSource.RPC, 8, 8 * SLOT_NS);
    LeaderPlan laterPlan = tracker.plan(28 * SLOT_NS);
    troubleLog.update(laterPlan.problems(), List.of());
    assertEquals(leaderKey(7), identities(laterPlan.targets()).getFirst());
    assertEquals(1, loggedMessages.size());
    assertTrue(loggedMessages.getFirst().contains("no new slot"), loggedMessages.toString());
    clock.observe(SlotSource.RPC, 29, 29 * SLOT_NS);
    troubleLog.update(tracker.plan(29 * SLOT_NS).problems(), List.of());
    assertEquals(2, loggedMessages.size(), "the recovery must be logged");
  }

  @Test
  void targetsEveryLeaderInTheEstimatedRange() {
    scheduleCache.add(schedule(0));
    for (long slot = 8; slot <= 20; slot++) {
      clock.observe(SlotSource.RPC, slot - 8, slot * SLOT_NS);
    }
    LeaderPlan plan = planAtSlot(20);
    assertTrue(
        identities(plan.targets()).containsAll(List.of(leaderKey(5), leaderKey(4), leaderKey(3))),
        plan.targets().toString());
  }

  @Test
  void reportsAStallAndKeepsItsLeader() {
    scheduleCache.add(schedule(0));
    clock.observe(SlotSource.RPC, 8, 0);
    clock.observe(SlotSource.RPC, 8, 400 * SLOT_NS);
    LeaderPlan plan = tracker.plan(400 * SLOT_NS);
    assertEquals(leaderKey(2), identities(plan.targets()).getFirst());
    assertEquals(List.of(new LeaderProblem.Coasting(400 * SLOT_NS)), plan.problems());
  }

  private LeaderTracker filteredTracker(LeaderFilter filter) {
    scheduleCache.add(schedule(0));
    clock.observe(SlotSource.SHREDS, 8, 0);
    return new LeaderTracker(
        clock,
        scheduleCache::leader,
        identity -> Optional.ofNullable(contacts.get(identity)),
        FanOut.DEFAULT,
        filter);
  }

  @Test
  void keepsTheLastLeadersOnceAnExtrapolatedSlotHasPassedTheSchedules() {
    LeaderPlan plan = filteredTracker(LeaderFilter.ALL).plan(400 * SLOT_NS);
    assertEquals(408, plan.estimate().orElseThrow().slot());
    assertEquals(leaderKey(2), identities(plan.targets()).getFirst());
    assertEquals(List.of(new LeaderProblem.Coasting(400 * SLOT_NS)), plan.problems());
  }

  @Test
  void skipsExcludedLeaders() {
    LeaderPlan plan =
        filteredTracker(leader -> !leader.equals(leaderKey(2)) && !leader.equals(leaderKey(5)))
            .plan(0);
    assertEquals(List.of(leaderKey(3), leaderKey(4)), identities(plan.targets()));
    assertEquals(List.of(leaderKey(6), leaderKey(7)), identities(plan.warm()));
    assertEquals(List.of(), plan.problems());
  }

  @Test
  void waitsUntilTheNextAllowedLeaderWouldHoldATransaction() {
    LeaderTracker filtered = filteredTracker(leaderKey(7)::equals);
    assertEquals(List.of(leaderKey(7)), identities(filtered.plan(0).targets()));
    assertEquals(
        List.of("waiting for the next allowed leader, in slot 28"), filtered.exclusions(0));
    assertTrue(filtered.isWaitingForAllowedLeader(3 * SLOT_NS));
    assertFalse(filtered.isWaitingForAllowedLeader(4 * SLOT_NS));
  }

  @Test
  void waitsInsteadOfSendingToAnAllowedLeaderWhoseWindowMayBeOver() {
    LeaderTracker filtered =
        filteredTracker(leader -> leader.equals(leaderKey(2)) || leader.equals(leaderKey(12)));
    assertFalse(filtered.isWaitingForAllowedLeader(0));
    for (int elapsedSlots = 3; elapsedSlots < 7; elapsedSlots++) {
      assertTrue(filtered.isWaitingForAllowedLeader(elapsedSlots * SLOT_NS));
      assertEquals(
          List.of(leaderKey(12)), identities(filtered.plan(elapsedSlots * SLOT_NS).targets()));
    }
  }

  @Test
  void reportsThatNoLeaderIsAllowed() {
    LeaderPlan plan = filteredTracker(_ -> false).plan(0);
    assertEquals(List.of(), plan.targets());
    assertEquals(
        Optional.of("the leader list allows none of the reachable upcoming leaders"),
        plan.problem());
  }

  @Test
  void skipsAnAddressThatAnExcludedLeaderShares() {
    setTpuPort(15, 8_002);
    LeaderTracker filtered = filteredTracker(leader -> !leader.equals(leaderKey(15)));
    LeaderPlan plan = filtered.plan(0);
    assertEquals(List.of(leaderKey(3), leaderKey(4)), identities(plan.targets()));
    assertEquals(
        List.of(
            "leader " + leaderKey(2) + " is skipped: an excluded leader has the same TPU address"),
        filtered.exclusions(0));
    assertFalse(
        filtered.allows(
            leaderKey(2), new InetSocketAddress(InetAddress.getLoopbackAddress(), 8_002)));
  }

  @Test
  void hasNoTargetsWithoutASlot() {
    assertEquals(List.of(new LeaderProblem.NoSlot()), tracker.plan(0).problems());
  }

  @Test
  void usesAndRefetchesAPartialSchedule() {
    LeaderSchedule partialSchedule =
        LeaderScheduleJson.parse(
            ("{\"" + leaderKey(1) + "\":[0,1,2,3]}").getBytes(StandardCharsets.US_ASCII), 0, 64);
    List<LeaderSchedule> responses = new ArrayList<>(List.of(partialSchedule, schedule(0)));
    ScheduleRefresher refresher =
        new ScheduleRefresher(scheduleCache, epoch -> Optional.of(responses.removeFirst()));
    assertEquals(1, refresher.doWork(1, 0));
    assertEquals(Optional.of(leaderKey(1)), scheduleCache.leader(1));
    assertTrue(refresher.failure().orElseThrow().contains("incomplete"));
    assertEquals(0, refresher.doWork(1, 500_000_000L));
    assertEquals(1, refresher.doWork(1, 2_000_000_000L));
    assertEquals(Optional.of(leaderKey(3)), scheduleCache.leader(12));
    assertEquals(0, refresher.doWork(1, 9_000_000_000L));
  }

  @Test
  void refetchesAPartialScheduleAfterLoadingTheNextEpoch() {
    LeaderSchedule partialSchedule =
        LeaderScheduleJson.parse(
            ("{\"" + leaderKey(1) + "\":[0,1,2,3]}").getBytes(StandardCharsets.US_ASCII), 0, 64);
    List<LeaderSchedule> responses = new ArrayList<>(List.of(partialSchedule, schedule(0)));
    ScheduleRefresher refresher =
        new ScheduleRefresher(
            scheduleCache,
            epoch -> Optional.of(epoch == 0 ? responses.removeFirst() : schedule(1)));
    assertEquals(2, refresher.doWork(40, 0));
    assertTrue(refresher.failure().orElseThrow().contains("epoch 0 is incomplete"));
    assertEquals(0, refresher.doWork(40, 500_000_000L));
    assertEquals(1, refresher.doWork(40, 1_000_000_000L));
    assertEquals(Optional.of(leaderKey(10)), scheduleCache.leader(40));
    assertEquals(Optional.empty(), refresher.failure());
  }
}
