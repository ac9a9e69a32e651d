package org.vexor.tpu.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
  private static final int LEADERS = 16;

  private final SlotClock clock = new SlotClock(SLOT_NS);
  private final ScheduleBook book = new ScheduleBook(EPOCHS);
  private final Map<Pubkey, LeaderContact> contacts = new HashMap<>();
  private final List<String> logged = new ArrayList<>();
  private final TroubleLog log = new TroubleLog(logged::add);
  private final LeaderTracker tracker = tracker(FanOut.DEFAULT);

  @BeforeEach
  void addContacts() {
    for (int leader = 0; leader < LEADERS; leader++) {
      setTpuPort(leader, 8_000 + leader);
    }
  }

  private LeaderTracker tracker(FanOut fanOut) {
    return new LeaderTracker(
        clock, book, identity -> Optional.ofNullable(contacts.get(identity)), fanOut);
  }

  private static Pubkey key(int leader) {
    byte[] bytes = new byte[Pubkey.LENGTH];
    bytes[0] = (byte) (leader + 1);
    return Pubkey.of(bytes);
  }

  private void setTpuPort(int leader, int port) {
    var tpu = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    contacts.put(
        key(leader),
        new LeaderContact(key(leader), Optional.of(tpu), Optional.empty(), Optional.empty()));
  }

  private static LeaderSchedule schedule(long epoch) {
    List<Pubkey> leaders = new ArrayList<>();
    for (int slot = 0; slot < 64; slot++) {
      int window = slot / Epochs.LEADER_WINDOW_SLOTS;
      leaders.add(key(epoch % 2 == 0 ? window : LEADERS - 1 - window));
    }
    return LeaderSchedule.of(EPOCHS.firstSlot(epoch), leaders);
  }

  /// Advances the clock to `slot`, and returns the plan after logging its problems.
  private LeaderPlan planAtSlot(long slot) {
    clock.observe(SlotSource.SHREDS, slot, slot * SLOT_NS);
    LeaderPlan plan = tracker.plan(slot * SLOT_NS);
    log.update(plan.troubles());
    return plan;
  }

  private static List<Pubkey> identities(List<PlannedLeader> leaders) {
    return leaders.stream().map(leader -> leader.contact().identity()).toList();
  }

  @Test
  void sendsToTheCurrentAndTheNextLeaderAndWarmsThoseAfter() {
    book.add(schedule(0));
    LeaderPlan plan = planAtSlot(8);
    assertEquals(List.of(key(2), key(3)), identities(plan.targets()));
    assertEquals(List.of(key(4), key(5), key(6)), identities(plan.warm()));
    assertTrue(plan.troubles().isEmpty());
  }

  @Test
  void atTheEndOfAWindowTheNextLeaderIsCurrentToo() {
    book.add(schedule(0));
    LeaderTracker singleLeaderTracker = tracker(FanOut.DEFAULT.withLeaders(1));
    clock.observe(SlotSource.SHREDS, 9, 9 * SLOT_NS);
    assertEquals(List.of(key(2)), identities(singleLeaderTracker.plan(9 * SLOT_NS).targets()));
    clock.observe(SlotSource.SHREDS, 10, 10 * SLOT_NS);
    assertEquals(
        List.of(key(2), key(3)), identities(singleLeaderTracker.plan(10 * SLOT_NS).targets()));
  }

  @Test
  void reportsAndSkipsALeaderWithoutAnAddress() {
    book.add(schedule(0));
    contacts.remove(key(3));
    LeaderPlan plan = planAtSlot(8);
    assertEquals(List.of(key(2), key(4)), identities(plan.targets()));
    assertEquals(List.of(new Trouble.NoAddress(key(3), 12)), plan.troubles());
    setTpuPort(3, 9_000);
    planAtSlot(9);
    assertEquals(2, logged.size(), logged.toString());
    assertTrue(logged.getLast().startsWith("resolved: leader " + key(3)), logged.toString());
  }

  @Test
  void usesAChangedAddressAtOnce() {
    book.add(schedule(0));
    planAtSlot(8);
    setTpuPort(2, 9_999);
    assertEquals(9_999, planAtSlot(9).targets().getFirst().contact().tpu().orElseThrow().getPort());
  }

  @Test
  void rollsIntoTheNextEpoch() {
    ScheduleKeeper keeper = new ScheduleKeeper(book, epoch -> Optional.of(schedule(epoch)));
    assertEquals(1, keeper.doWork(10, 0));
    assertEquals(1, keeper.doWork(40, 0));
    LeaderPlan plan = planAtSlot(62);
    assertEquals(
        List.of(key(15), key(14)),
        identities(plan.targets()),
        "leader 15 has the windows on both sides of the boundary, and must be listed once");
    assertEquals(List.of(), plan.troubles());
  }

  @Test
  void reportsAMissingScheduleForTheNextEpoch() {
    ScheduleKeeper keeper =
        new ScheduleKeeper(book, epoch -> epoch == 0 ? Optional.of(schedule(0)) : Optional.empty());
    keeper.doWork(40, 0);
    assertTrue(keeper.trouble().orElseThrow().contains("epoch 1"));
    LeaderPlan plan = planAtSlot(61);
    assertEquals(List.of(key(15)), identities(plan.targets()));
    assertEquals(List.of(new Trouble.NoSchedule(64)), plan.troubles());
  }

  @Test
  void retriesAFailedScheduleSourceWithBackoff() {
    int[] requests = new int[1];
    ScheduleKeeper keeper =
        new ScheduleKeeper(
            book,
            epoch -> {
              if (requests[0]++ == 0) {
                throw new IOException("connection refused");
              }
              return Optional.of(schedule(epoch));
            });
    assertEquals(0, keeper.doWork(10, 0));
    assertTrue(keeper.trouble().orElseThrow().contains("connection refused"));
    assertEquals(0, keeper.doWork(10, 500_000_000L));
    assertEquals(1, keeper.doWork(10, 1_000_000_000L));
    assertTrue(keeper.trouble().isEmpty());
  }

  @Test
  void extrapolatesAndReportsWithoutAnySource() {
    book.add(schedule(0));
    clock.observe(SlotSource.RPC, 8, 8 * SLOT_NS);
    LeaderPlan later = tracker.plan(28 * SLOT_NS);
    log.update(later.troubles());
    assertEquals(key(7), identities(later.targets()).getFirst());
    assertEquals(1, logged.size());
    assertTrue(logged.getFirst().contains("estimated from the clock"), logged.toString());
    clock.observe(SlotSource.RPC, 29, 29 * SLOT_NS);
    log.update(tracker.plan(29 * SLOT_NS).troubles());
    assertEquals(2, logged.size(), "the recovery must be logged");
  }

  @Test
  void targetsEveryLeaderInTheEstimatedRange() {
    book.add(schedule(0));
    for (long slot = 8; slot <= 20; slot++) {
      clock.observe(SlotSource.RPC, slot - 8, slot * SLOT_NS);
    }
    LeaderPlan plan = planAtSlot(20);
    assertTrue(
        identities(plan.targets()).containsAll(List.of(key(5), key(4), key(3))),
        plan.targets().toString());
  }

  @Test
  void hasNoTargetsWithoutASlot() {
    assertEquals(List.of(new Trouble.NoSlot()), tracker.plan(0).troubles());
  }

  @Test
  void usesAndRefetchesAPartialSchedule() {
    LeaderSchedule partialSchedule =
        LeaderScheduleJson.parse(
            ("{\"" + key(1) + "\":[0,1,2,3]}").getBytes(StandardCharsets.US_ASCII), 0, 64);
    List<LeaderSchedule> responses = new ArrayList<>(List.of(partialSchedule, schedule(0)));
    ScheduleKeeper keeper = new ScheduleKeeper(book, epoch -> Optional.of(responses.removeFirst()));
    assertEquals(1, keeper.doWork(1, 0));
    assertEquals(Optional.of(key(1)), book.leader(1));
    assertTrue(keeper.trouble().orElseThrow().contains("incomplete"));
    assertEquals(0, keeper.doWork(1, 500_000_000L));
    assertEquals(1, keeper.doWork(1, 2_000_000_000L));
    assertEquals(Optional.of(key(3)), book.leader(12));
    assertEquals(0, keeper.doWork(1, 9_000_000_000L));
  }
}
