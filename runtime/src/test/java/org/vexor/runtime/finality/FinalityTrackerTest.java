package org.vexor.runtime.finality;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.solana.Epochs;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.tvu.ChainProgress;

final class FinalityTrackerTest extends FinalityFixture {
  @Test
  void towerBlocksHaveNoFinality() {
    var row = new FinalityRow(tracker.metrics(), source, () -> head, Optional::empty);
    assertTrue(
        row.readinessProblem()
            .map(Problem::reason)
            .orElseThrow()
            .startsWith("no current block finalized yet"));
    receive(block(7, new BlockComponent.Entries(1, 0)));
    assertEquals(List.of(), row.status());
    assertEquals(Optional.empty(), row.readinessProblem().map(Problem::reason));
    for (long slot = 8; slot <= 15; slot++) {
      assertEquals(Optional.empty(), row.failure(), "eight blocks may be a faulty leader's");
      receive(block(slot, new BlockComponent.Entries(1, 0)));
    }
    assertTrue(row.failure().orElseThrow().contains("Tower"));
    receive(16, 16);
    assertEquals(Optional.empty(), row.failure());
  }

  @Test
  void aFooterProvesItsBlockAndItsAncestorsOnce() {
    receive(block(10, Optional.empty()));
    receive(block(11, Optional.empty()));
    assertEquals(List.of(), events);
    receive(block(12, fastCertificate(11)));
    receive(block(13, fastCertificate(11)));
    receive(
        block(
            14,
            Optional.of(
                new FinalCertificate(
                    13,
                    id(13),
                    votes(CertificateKind.FINALIZE, 13),
                    Optional.of(votes(CertificateKind.NOTARIZE, 13))))));
    assertEquals(List.of("10 ANCESTOR", "11 FAST", "12 ANCESTOR", "13 SLOW"), events);
    assertEquals(State.READY, row().state());
  }

  @Test
  void withoutAValidatorSetClaimsDirectRepairButFinalizeNothing() {
    knownRanks = Optional.empty();
    List<Long> claimed = new ArrayList<>();
    List<ChainProgress> progress = new ArrayList<>();
    tracker.onProgress(progress::add);
    tracker.followUnverified(9, () -> head, entry -> claimed.add(entry.lastSlot()));
    receive(14, 16);
    assertEquals(
        List.of(new ChainProgress.Hole(10, new BlockRef(13, id(13)))), progress.getLast().holes());
    receive(10, 13);
    assertEquals(List.of(10L, 11L, 12L, 13L, 14L, 15L), claimed);
    assertEquals(List.of(), verified);

    receive(block(17, fastCertificate(90)));
    tracker.finished(block(100, fastCertificate(99)));
    advanceMs(200);
    assertEquals(15, progress.getLast().finalizedSlot(), "claims beyond the head are ignored");
  }

  @Test
  void aClaimDoesNotAdvanceTheLastVerifiedBlock() {
    receive(10, 12);
    knownRanks = Optional.empty();
    receive(13, 15);
    FinalityStatistics metrics = tracker.metrics();
    assertEquals(14, metrics.last().orElseThrow().block().slot());
    assertEquals(11, metrics.lastVerified().orElseThrow().block().slot());
    assertEquals(11L, row().metrics().get("final_slot"));
    assertEquals(4L, row().metrics().get("behind_slots"));
  }

  @Test
  void theVerifiedChainTakesOverFromTheClaims() {
    knownRanks = Optional.empty();
    List<Long> claimed = new ArrayList<>();
    tracker.followUnverified(-1, () -> head, entry -> claimed.add(entry.lastSlot()));
    receive(10, 12);
    knownRanks = Optional.of(ranks);
    advanceMs(400);
    receive(13, 14);
    assertEquals(List.of(10L, 11L), claimed);
    assertEquals(
        List.of(10L, 11L, 12L, 13L), verified.stream().map(each -> each.block().slot()).toList());
  }

  @Test
  void claimsRevealALostBlockAfterTheValidatorSetHasBecomeUnavailable() {
    List<ChainEntry> claimed = new ArrayList<>();
    tracker.followUnverified(-1, () -> head, claimed::add);
    receive(10, 12);
    knownRanks = Optional.empty();
    receive(13, 14);
    receive(16, 17);
    for (int slot = 18; slot < 40; slot++) {
      receive(slot, slot);
      advanceMs(1_000);
    }
    assertEquals(List.of(10L, 11L), verified.stream().map(each -> each.block().slot()).toList());
    assertEquals(List.of(12L, 13L), claimed.stream().limit(2).map(ChainEntry::lastSlot).toList());
    assertEquals(new ChainEntry.Gap(14, 15, ChainEntry.Reason.UNAVAILABLE), claimed.get(2));
    assertEquals(38, claimed.getLast().lastSlot());
  }

  @Test
  void laterBlocksWaitForAMissingOne() {
    receive(10, 11);
    receive(13, 15);
    assertEquals(List.of("10 FAST"), events);
    assertEquals(
        List.of(new ChainProgress.Hole(11, new BlockRef(12, id(12)))),
        tracker.metrics().progress().holes());
    receive(12, 12);
    assertEquals(List.of("10 FAST", "11 FAST", "12 FAST", "13 FAST", "14 FAST"), events);
    assertEquals(List.of(), tracker.metrics().progress().holes());
  }

  @Test
  void aBlockThatNoPeerServesBecomesAGap() {
    receive(10, 11);
    receive(13, 50);
    assertEquals(List.of("10 FAST"), events);
    assertTrue(row().reason().endsWith("waiting for slots 11 to 12"), row().reason());
    assertTrue(row().action().contains("--repair-timeout"), row().action());
    receive(51, 70);
    assertEquals(List.of("10 FAST", "11-12 UNAVAILABLE", "13 FAST"), events.subList(0, 3));
    assertEquals("69 FAST", events.getLast());
    assertEquals(State.DEGRADED, row().state());
  }

  @Test
  void aStallWithoutMissingBlocksNamesNoCause() {
    receive(10, 12);
    advanceMs(7_000);
    assertEquals(Problem.CHECKLIST, row().action());
  }

  @Test
  void anOutageOfThisNodeDoesNotRunTheTimeout() {
    receive(10, 11);
    receive(13, 14);
    advanceMs(600_000);
    assertEquals(State.DEGRADED, row().state());
    receive(15, 15);
    receive(12, 12);
    assertEquals(List.of("10 FAST", "11 FAST", "12 FAST", "13 FAST", "14 FAST"), events);
  }

  @Test
  void aRestartResumesAfterTheLedgerWithinTheBackfillLimit() {
    tracker = tracker(100);
    receive(50_001, 50_002);
    assertEquals(List.of("101-49960 BACKFILL_LIMIT"), events);
    receive(49_961, 50_000);
    assertEquals(
        LongStream.rangeClosed(49_961, 50_001).mapToObj(slot -> slot + " FAST").toList(),
        events.subList(1, events.size()));
  }

  @Test
  void aLedgerAheadOfTheClusterIsNotWaitedFor() {
    tracker = tracker(5_000);
    receive(10, 11);
    assertEquals(List.of("10 FAST"), events);
  }

  @Test
  void aForgedCertificateIsCountedAndIgnored() {
    receive(block(11, Optional.empty()));
    receive(block(12, forgedCertificate(11)));
    assertEquals(List.of(), events);
    assertEquals(1, tracker.metrics().refusals());
    assertEquals(State.DEGRADED, row().state());
  }

  @Test
  void withoutAValidatorSetNothingIsVerifiedUntilItArrives() {
    knownRanks = Optional.empty();
    receive(block(10, Optional.empty()));
    receive(block(11, Optional.empty()));
    receive(12, 12);
    assertEquals(List.of("10 UNVERIFIED", "11 UNVERIFIED"), events);
    assertEquals(List.of(), verified);
    assertEquals("no block is finalized yet; unverified: too old", row().reason());
    assertEquals(0, tracker.metrics().count(FinalBlock.Evidence.UNVERIFIED));
    assertEquals(OptionalLong.empty(), tracker.metrics().medianNs());
    knownRanks = Optional.of(ranks);
    advanceMs(1_000);
    assertEquals(List.of("10 ANCESTOR", "11 FAST"), events.subList(2, 4));
  }

  @Test
  void aRankMapFileExpiresWithItsEpoch() {
    RankSource file = RankSource.of(Optional.of(ranks), OptionalLong.empty(), Optional.empty());
    assertEquals(Optional.of(ranks), file.apply(431_999));
    assertEquals(Optional.empty(), file.apply(432_000));
  }

  @Test
  void aRankMapFileCoversOneEpochFromItsFirstSlot() {
    long first = new Epochs(432_000, true).firstSlot(14);
    RankSource file = RankSource.of(Optional.of(ranks), OptionalLong.of(first), Optional.empty());
    assertEquals(
        List.of(false, true, true, false),
        LongStream.of(524_255, 524_256, 956_255, 956_256)
            .mapToObj(slot -> file.apply(slot).isPresent())
            .toList());
  }

  @Test
  void aFinalizedBlockCarriesItsEvidence() {
    receive(11, 12);
    assertEquals(
        List.of(
            new FinalBlock(
                new BlockRef(11, id(11)),
                10,
                FinalBlock.Evidence.FAST,
                1_000,
                1_000,
                OptionalLong.of(220_000_000),
                OptionalLong.of(12))),
        verified);
  }
}
