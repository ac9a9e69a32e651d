package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Attempt;
import org.vexor.tpu.history.HistoryCounts;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.LeaderStatistics;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionStory;

/// Tests a transaction's story, and the leaders' statistics. The first leader has the slots 1000 to
/// 1003, and the two alternate every four slots.
final class StoryTest extends SendTransactionFixture {
  private static final Pubkey SECOND_LEADER = Pubkey.of(hash(1 << 24).bytes());

  @Override
  Duration unreachableTimeout() {
    return Duration.ofDays(1);
  }

  @Override
  Pubkey leaderOf(long leaderSlot) {
    return leaderSlot / 4 % 2 == 0 ? PAYER : SECOND_LEADER;
  }

  private void advanceTo(long target) {
    advanceSlots((int) (target - slot));
  }

  private void acknowledge() {
    acknowledgeAll(_ -> {});
  }

  private void report(Signature signature, long landedSlot, String commitment) {
    recentStatuses.put(signature, status(landedSlot, commitment));
    advanceSlots(4);
  }

  /// Returns `landed/missed` of the first and the second leader.
  private String landedAndMissed() {
    return service.history().leaders().stream()
        .sorted(Comparator.comparingInt(each -> each.leader().byteAt(0)))
        .map(each -> each.landed() + "/" + each.missed())
        .collect(Collectors.joining(" "));
  }

  @Test
  void recordsEveryStep() {
    Signature signature = submit(newRequest());
    assertEquals(Stage.QUEUED, story(signature).stage());
    advanceSlots(1);
    long acknowledgedNs = nowNs;
    acknowledge();
    assertEquals(Stage.ACKNOWLEDGED, story(signature).stage());
    report(signature, 1_002, "finalized");
    assertEquals(
        List.of(Step.ACCEPTED, Step.SENT, Step.ACKNOWLEDGED, Step.SEEN, Step.FINALIZED),
        steps.stream().distinct().toList());
    Attempt attempt = story(signature).attempts().getFirst();
    assertEquals(1_001, attempt.slot());
    assertEquals(acknowledgedNs, attempt.sentNs().orElseThrow());
    assertEquals(acknowledgedNs, attempt.acknowledgedNs().orElseThrow());
    LeaderStatistics leader =
        service.history().leaders().stream().filter(each -> each.landed() == 1).findAny().get();
    assertEquals(PAYER, leader.leader());
    assertEquals(List.of(1L, 1L), List.of(leader.sent(), leader.acknowledged()));
    assertEquals(OptionalDouble.of(1), leader.landingRate());
    assertEquals((double) SLOT_NS, (double) leader.acknowledgeP50Ns(), SLOT_NS / 100.0);
    assertEquals(2.0 * SLOT_NS, (double) leader.landP99Ns(), SLOT_NS / 50.0);
  }

  @ParameterizedTest
  @CsvSource({
    "1001, 1002, 1/0 0/0", // it landed before the second leader's window
    "1003, 1004, 0/0 1/0", // it was acknowledged during the first leader's last slot
    "1002, 1004, 0/1 1/0",
    "1001, 1009, 1/0 0/1", // the first leader included it in its next window
    "1004, 1005, 0/0 1/0" // the wait in the sender's queue is no chance
  })
  void blamesOnlyALeaderThatHadAWholeSlot(long acknowledgedSlot, long landedSlot, String expected) {
    Signature signature = submit(newRequest());
    advanceTo(acknowledgedSlot);
    acknowledge();
    advanceTo(landedSlot);
    report(signature, landedSlot, "confirmed");
    assertEquals(expected, landedAndMissed());
  }

  @Test
  void aLeadersFirstAcknowledgementOutlastsItsAttempt() {
    Signature signature = submit(newRequest());
    while (slot < 1_100) {
      acknowledge();
      advanceSlots(1);
    }
    assertEquals(16, story(signature).attempts().size());
    report(signature, 1_004, "confirmed");
    assertEquals("0/1 1/0", landedAndMissed());
  }

  @Test
  void aSkippedBlockIsAMissOfItsLeader() {
    Signature signature = submit(newRequest());
    acknowledge();
    report(signature, 1_002, "processed");
    report(signature, 1_004, "processed");
    assertEquals("0/0 0/0", landedAndMissed());
    report(signature, 1_004, "confirmed");
    assertEquals("0/1 1/0", landedAndMissed());
    report(signature, 1_004, "finalized");
    assertEquals("0/1 1/0", landedAndMissed());
  }

  @Test
  void blamesNobodyForATransactionThatDidNotLand() {
    Signature signature = submit(newRequest());
    acknowledge();
    advanceSlots(210);
    assertEquals(Stage.EXPIRED, story(signature).stage());
    assertEquals("0/0 0/0", landedAndMissed());
  }

  @Test
  void aQueuedRetryDoesNotLowerTheStage() {
    Signature signature = submit(newRequest());
    acknowledge();
    assertEquals(2, sendsDuring(signature, () -> advanceSlots(8)));
    assertEquals(Stage.ACKNOWLEDGED, story(signature).stage());
  }

  @Test
  void evictsTheOldestFinishedStoriesButNoPendingOne() {
    Signature pending = submit(newRequest());
    List<SendRequest> stale = Stream.generate(this::newRequest).limit(2_048 + 7).toList();
    for (SendRequest request : stale) {
      nowNs++;
      var _ = service.submit(SendRequest.of(request.signature(), request.transaction(), 0));
    }
    nowNs++;
    Signature newest = submit(newRequest());
    HistoryCounts counts = service.history().counts();
    assertEquals(
        List.of(2L, 2_050L, 7L), List.of(counts.open(), counts.kept(), counts.forgotten()));
    assertEquals(Optional.empty(), service.history().find(stale.get(6).signature()));
    assertEquals(Stage.QUEUED, story(pending).stage());
    assertEquals(
        List.of(newest, stale.getLast().signature()),
        service.history().latest(2).stream().map(TransactionStory::signature).toList());
  }
}
