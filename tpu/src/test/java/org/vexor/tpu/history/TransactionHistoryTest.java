package org.vexor.tpu.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.StopReason;
import org.vexor.tpu.send.TpuTarget;

final class TransactionHistoryTest {
  private static final long NS_PER_MS = 1_000_000;
  private static final TpuTarget FIRST_LEADER = target(1);
  private static final TpuTarget SECOND_LEADER = target(2);

  private final List<Step> steps = new ArrayList<>();
  private long nowNs;
  private long slot = 100;

  /// The history under test. The first leader has slots 100 to 103 and the second has slots 104 to
  /// 107; they keep alternating every four slots.
  private final TransactionHistory history =
      new TransactionHistory(
          64,
          () -> nowNs,
          () -> slot,
          leaderSlot ->
              Optional.of((leaderSlot / 4 % 2 == 1 ? FIRST_LEADER : SECOND_LEADER).identity()),
          (signature, step, detail) -> steps.add(step));

  private static TpuTarget target(int number) {
    byte[] key = new byte[Pubkey.LENGTH];
    key[0] = (byte) number;
    return new TpuTarget(
        Pubkey.of(key), new InetSocketAddress(InetAddress.getLoopbackAddress(), number));
  }

  /// Returns a distinct signature for each number. The first byte is always 0, so all of them fall
  /// into the same lock stripe of the history, which holds four entries.
  private static Signature signature(int number) {
    byte[] bytes = new byte[Signature.LENGTH];
    bytes[1] = (byte) number;
    return Signature.of(bytes);
  }

  private TransactionStory story(int number) {
    return history.find(signature(number)).orElseThrow();
  }

  private static Sighting sighting(long slot, long atNs) {
    return new Sighting(slot, Sighting.Via.TURBINE, atNs, Optional.empty());
  }

  @Test
  void countsExcludedAndDroppedAttempts() {
    history.lost(signature(1), FIRST_LEADER, LossReason.NO_LONGER_WANTED, "");
    history.lost(signature(1), FIRST_LEADER, LossReason.QUEUE_FULL, "");
    assertEquals(1, history.cancelledAttempts());
    assertEquals(1, history.droppedAttempts());
  }

  @Test
  void recordsEveryStep() {
    Signature signature = signature(1);
    assertTrue(history.accepted(signature));
    history.queued(signature, FIRST_LEADER);
    nowNs = 2 * NS_PER_MS;
    history.sent(signature, FIRST_LEADER, 2 * NS_PER_MS);
    nowNs = 5 * NS_PER_MS;
    history.acknowledged(signature, FIRST_LEADER, 3 * NS_PER_MS);
    assertTrue(history.seen(signature, sighting(101, 400 * NS_PER_MS)));
    history.ended(signature, StopReason.LANDED);
    assertEquals(
        List.of(Step.ACCEPTED, Step.QUEUED, Step.SENT, Step.ACKNOWLEDGED, Step.SEEN), steps);
    TransactionStory story = story(1);
    assertEquals(Stage.SEEN, story.stage());
    assertEquals(101, story.inclusion().orElseThrow().slot());
    Attempt attempt = story.attempts().getFirst();
    assertEquals(100, attempt.slot());
    assertEquals(2 * NS_PER_MS, attempt.sentNs().orElseThrow());
    assertEquals(5 * NS_PER_MS, attempt.acknowledgedNs().orElseThrow());
    history.settled(story);
    LeaderStatistics leader = history.leaders().getFirst();
    assertEquals(1, leader.sent());
    assertEquals(1, leader.acknowledged());
    assertEquals(1, leader.landed());
    assertEquals(OptionalDouble.of(1), leader.landingRate());
    assertEquals(5, leader.acknowledgeP50Ns() / NS_PER_MS);
    assertEquals(400.0, leader.landP99Ns() / (double) NS_PER_MS, 4);
  }

  @Test
  void aLeaderIsCreditedForItsOwnBlocksOnly() {
    Signature signature = signature(1);
    history.accepted(signature);
    history.queued(signature, FIRST_LEADER);
    history.sent(signature, FIRST_LEADER, 0);
    history.seen(signature, sighting(104, NS_PER_MS));
    history.creditLeaders(signature);
    assertEquals(0, history.leaders().getFirst().landed());
    assertEquals(Stage.SEEN, story(1).stage());
  }

  /// Sends a transaction to both leaders, which acknowledge it.
  private void send(int number, long inSlot) {
    slot = inSlot;
    history.accepted(signature(number));
    for (TpuTarget target : List.of(FIRST_LEADER, SECOND_LEADER)) {
      history.queued(signature(number), target);
      history.sent(signature(number), target, 0);
      history.acknowledged(signature(number), target, 0);
    }
  }

  /// Returns `landed/missed` of the first and the second leader.
  private String landedAndMissed() {
    return history.leaders().stream()
        .sorted(Comparator.comparingInt(each -> each.leader().byteAt(0)))
        .map(each -> each.landed() + "/" + each.missed())
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "100, 102, 1/0 0/0", // it landed before the second leader's window
    "103, 104, 0/0 1/0", // it was sent during the first leader's last slot
    "102, 104, 0/1 1/0",
    "100, 109, 1/0 0/1" // the first leader included it in its next window
  })
  void blamesOnlyALeaderThatHadAWholeSlot(long sentSlot, long landedSlot, String expected) {
    send(1, sentSlot);
    send(1, sentSlot + 1);
    history.seen(signature(1), sighting(landedSlot, NS_PER_MS));
    history.creditLeaders(signature(1));
    assertEquals(expected, landedAndMissed());
  }

  @Test
  void aSkippedBlockIsAMissOfItsLeader() {
    send(1, 100);
    history.seen(signature(1), sighting(102, NS_PER_MS));
    history.dropped(signature(1), "skipped");
    history.seen(signature(1), sighting(104, NS_PER_MS));
    assertEquals("0/0 0/0", landedAndMissed());
    history.recordCommitment(signature(1), "confirmed");
    assertEquals("0/1 1/0", landedAndMissed());
    history.settled(story(1));
    assertEquals("0/1 1/0", landedAndMissed());
  }

  @Test
  void blamesNobodyForATransactionThatDidNotLand() {
    send(1, 100);
    slot = 300;
    history.abandoned(signature(1), "no RPC node");
    assertEquals("0/0 0/0", landedAndMissed());
    history.expired(signature(1), "blockhash expired");
    history.ended(signature(1), StopReason.EXPIRED);
    assertEquals("0/0 0/0", landedAndMissed());
  }

  @ParameterizedTest
  @CsvSource({"102, 0/1", "103, 0/0", ", 0/0"})
  void aLeadersChanceBeginsWithItsAcknowledgement(Long acknowledgedSlot, String expected) {
    history.accepted(signature(1));
    history.queued(signature(1), FIRST_LEADER);
    history.sent(signature(1), FIRST_LEADER, 0);
    if (acknowledgedSlot != null) {
      slot = acknowledgedSlot;
      history.acknowledged(signature(1), FIRST_LEADER, 0);
    }
    history.seen(signature(1), sighting(104, NS_PER_MS));
    history.creditLeaders(signature(1));
    assertEquals(expected, landedAndMissed());
  }

  @Test
  void theWaitInTheSendersQueueIsNoChance() {
    history.accepted(signature(1));
    history.queued(signature(1), FIRST_LEADER);
    send(1, 104);
    history.seen(signature(1), sighting(105, NS_PER_MS));
    history.creditLeaders(signature(1));
    assertEquals("0/0 1/0", landedAndMissed());
  }

  @Test
  void recordsTheReasonForEnding() {
    assertTrue(history.refused(signature(1), "signature of account 0 is wrong"));
    history.accepted(signature(2));
    history.queued(signature(2), FIRST_LEADER);
    history.lost(signature(2), FIRST_LEADER, LossReason.CONNECTION_LOST, "close code 2");
    history.queued(signature(2), SECOND_LEADER);
    history.ended(signature(2), StopReason.EXPIRED);
    history.accepted(signature(3));
    history.rejected(signature(3), "FULL");
    assertEquals(Stage.REFUSED, story(1).stage());
    assertEquals("signature of account 0 is wrong", story(1).reason());
    assertEquals(Stage.EXPIRED, story(2).stage());
    assertEquals("CONNECTION_LOST: close code 2", story(2).attempts().getFirst().lost().orElse(""));
    assertEquals(Optional.empty(), story(2).attempts().getLast().lost());
    assertEquals(Stage.REFUSED, story(3).stage());
  }

  @Test
  void aSightingOverridesAnExpiry() {
    history.accepted(signature(1));
    history.ended(signature(1), StopReason.EXPIRED);
    assertTrue(history.seen(signature(1), sighting(150, NS_PER_MS)));
    assertEquals(Stage.SEEN, story(1).stage());
    assertFalse(
        history.seen(signature(1), sighting(151, NS_PER_MS)), "a second sighting must be ignored");
    assertEquals(150, story(1).inclusion().orElseThrow().slot());
  }

  @Test
  void aQueuedRetryDoesNotLowerTheStage() {
    history.accepted(signature(1));
    history.queued(signature(1), FIRST_LEADER);
    history.sent(signature(1), FIRST_LEADER, 0);
    history.queued(signature(1), SECOND_LEADER);
    assertEquals(Stage.SENT, story(1).stage());
  }

  @Test
  void ignoresUnknownSignatures() {
    assertFalse(history.seen(signature(9), sighting(1, 1)));
    assertEquals(Optional.empty(), history.find(signature(9)));
    assertEquals(List.of(), steps);
  }

  @Test
  void evictsAndCountsTheOldestEntries() {
    for (int i = 0; i < 10; i++) {
      history.accepted(signature(i));
    }
    history.ended(signature(8), StopReason.EXPIRED);
    history.accepted(signature(10));
    HistoryCounts counts = history.counts();
    assertEquals(4, counts.kept());
    assertEquals(7, counts.forgotten());
    assertEquals(7, counts.forgottenOpen());
    assertEquals(11L, counts.of(Step.ACCEPTED));
    long expiredCount = counts.of(Step.EXPIRED);
    assertEquals(11L, expiredCount + counts.open() + counts.forgottenOpen());
  }
}
