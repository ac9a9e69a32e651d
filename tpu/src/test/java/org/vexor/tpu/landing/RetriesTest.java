package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionOutcome.Unknown;
import org.vexor.tpu.leader.FanOut;

/// Tests when a node resends a transaction, and which bytes.
final class RetriesTest extends SendTransactionFixture {
  RetriesTest() {
    super(
        TransactionPool.Evidence.RPC_AND_BLOCKS,
        new SendOptions(FanOut.DEFAULT, false, "confirmed", true));
  }

  @Test
  void continueThroughAStall() {
    Signature signature = submit(newRequest());
    assertEquals(150, sendsDuring(signature, () -> stall(Duration.ofMinutes(5))));
    assertEquals(10, sendsDuring(signature, () -> advanceBlocks(80)));
    assertNull(outcome(signature));
  }

  @Test
  void stopUntilTheNextSubmissionAndTheOutcomeIsStillReported() {
    SendRequest request = newRequest();
    Signature signature = submit(request);
    service.stopRetries(signature);
    assertEquals(0, sendsDuring(signature, () -> stall(Duration.ofSeconds(10))));
    assertEquals(Submission.DUPLICATE, service.submit(request));
    assertEquals(5, sendsDuring(signature, () -> stall(Duration.ofSeconds(10))));
    service.stopRetries(signature);
    recentStatuses.put(signature, status(slot, "finalized"));
    advanceBlocks(20);
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @Test
  void pauseWithoutAnySlotAndResumeWhenTheClusterReturns() {
    Signature signature = submit(newRequest());
    isRpcDown = true;
    assertEquals(30, sendsDuring(signature, () -> stall(Duration.ofSeconds(61))));
    assertEquals(0, sendsDuring(signature, () -> stall(Duration.ofMinutes(5))));
    assertInstanceOf(Unknown.class, outcome(signature));

    isRpcDown = false;
    assertTrue(sendsDuring(signature, () -> advanceBlocks(4)) > 0);
    recentStatuses.put(signature, status(slot, "finalized"));
    advanceBlocks(10);
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @Test
  void theLandingTimeExcludesTheWaitForTurbine() {
    Signature signature = submit(newRequest());
    recentStatuses.put(signature, status(slot, "finalized"));
    while (!requestedMethods.contains("getSignatureStatuses") && slot < 1_100) {
      advanceSlots(1);
    }
    long reportedNs = nowNs;
    assertEquals(List.of(), settled);
    advanceSlots(20);
    assertEquals(reportedNs, settled.getFirst().inclusion().orElseThrow().atNs());
  }

  @Test
  void anExtrapolatedSlotDoesNotRefuseATransaction() {
    isRpcDown = true;
    stall(Duration.ofSeconds(50));
    assertEquals(Submission.ACCEPTED, service.submit(newRequest()));
  }

  @Test
  void endExactlyAfterTheLastBlockOfAKnownBlockhash() {
    isRpcDown = true;
    service.onBlockhash(slot - 5, hash(1));
    service.onBlockhash(slot, hash(1));
    advanceBlocks(150);
    Signature signature = submit(newRequest());
    assertEquals(2, sendsDuring(signature, () -> stall(Duration.ofSeconds(4))));
    advanceBlocks(1);
    assertEquals(0, sendsDuring(signature, () -> stall(Duration.ofSeconds(4))));
  }

  @Test
  void finalizedBlocksCountToo() {
    isRpcDown = true;
    service.onBlockhash(slot, hash(1));
    Signature signature = submit(newRequest());
    for (int i = 1; i <= 151; i++) {
      service.onFinalized(slot + i, slot + i - 1);
    }
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(20)));
  }

  @Test
  void resumeWhenTheNewestBlockSkipsTheIncludingOne() {
    isRpcDown = true;
    Signature signature = submit(newRequest());
    service.onBlock(slot, slot - 1, List.of(signature));
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(10)));
    service.onBlock(slot, slot - 11, List.of());
    assertEquals(1, sendsDuring(signature, () -> advanceSlots(1)));
  }

  @Test
  void anUnconfirmedBlockPausesThemForSixSeconds() {
    isRpcDown = true;
    Signature signature = submit(newRequest());
    service.onBlock(slot, slot - 1, List.of(signature));
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(23)));
    assertEquals(1, sendsDuring(signature, () -> advanceSlots(1)));
  }

  @Test
  void aSettledOrConfirmedBlockPausesThemForGood() {
    Signature confirmed = submit(newRequest());
    recentStatuses.put(confirmed, status(slot, "confirmed"));
    service.onBlock(slot, List.of(confirmed));
    assertEquals(0, sendsDuring(confirmed, () -> advanceSlots(60)));

    isRpcDown = true;
    Signature settled = submit(newRequest());
    service.onBlock(slot, slot - 1, List.of(settled));
    assertEquals(0, sendsDuring(settled, () -> advanceBlocks(60)));
    assertEquals(1, service.unconfirmedCount());
    assertEquals(Map.of(), endings());
  }

  @Test
  void aBlockThatTheRpcNodeLacksIsDroppedFourSlotsLater() {
    Signature signature = submit(newRequest());
    service.onBlock(slot, List.of(signature));
    advanceSlots(3);
    assertEquals(Stage.SEEN, story(signature).stage());
    assertEquals(1, sendsDuring(signature, () -> advanceSlots(1)));
    assertEquals(Step.DROPPED, steps.getLast());
  }

  @Test
  void aBlockPausesThemAtOnceAndFinalityResumesThemAtOnce() {
    SendRequest request = newRequest();
    Signature signature = submit(request);
    advanceSlots(2);
    service.onBlock(slot, List.of(signature));
    assertEquals(0, sendsDuring(signature, () -> service.submit(request)));
    assertEquals(1, sendsDuring(signature, () -> service.onFinalized(slot + 1, slot - 1)));
    assertEquals(slot, story(signature).attempts().getLast().slot());
  }

  @Test
  void aBlockInASkippedSlotIsIgnored() {
    Signature signature = submit(newRequest());
    service.onFinalized(slot + 1, slot - 1);
    service.onBlock(slot, List.of(signature));
    assertEquals(Optional.empty(), story(signature).inclusion());
  }

  @Test
  void anRpcStatusWaitsTwoSecondsForTheBlock() {
    Signature signature = submit(newRequest());
    recentStatuses.put(signature, status(slot, "confirmed"));
    advanceSlots(8);
    assertNull(outcome(signature));
    advanceSlots(1);
    assertEquals(Sighting.Via.RPC, story(signature).inclusion().orElseThrow().via());
  }

  @Test
  void aDurableNonceIsResentFor150BlocksAfterItsLatestSubmission() {
    SendRequest request = newNonceRequest();
    Signature signature = submit(request);
    advanceSlots(100);
    assertEquals(Submission.DUPLICATE, service.submit(request));
    assertTrue(sendsDuring(signature, () -> advanceSlots(160)) >= 18);
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(6)));
    assertNull(outcome(signature));
    advanceSlots(10);
    assertEquals(
        new Unknown("not resent after 150 blocks; it can land until its nonce is advanced"),
        outcome(signature));
    assertEquals(Map.of(EndReason.RETRIES_EXHAUSTED, 1L), endings());
  }

  @Test
  void aLaterSubmissionBringsItsOwnRetries() {
    SendRequest request = newRequest();
    Signature signature = submit(request.withRetries(0));
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(20)));
    assertEquals(Submission.DUPLICATE, service.submit(request));
    assertEquals(2, sendsDuring(signature, () -> advanceSlots(16)));
  }

  private Transaction signedTransfer() {
    var signer = TransactionSigner.of(Keypair.generate());
    var builder =
        new MessageBuilder(signer.pubkey()).add(SystemProgram.transfer(signer.pubkey(), PAYER, 1));
    return Transaction.sign(builder.buildLegacy(hash(1)), List.of(signer));
  }

  @Test
  void validBytesReplaceInvalidOnesButNotTheReverse() {
    Transaction valid = signedTransfer();
    Signature signature = valid.signatures().getFirst();
    var otherMessage = new MessageBuilder(PAYER).add(SystemProgram.transfer(PAYER, PAYER, 1));
    byte[] forged =
        new Transaction(List.of(signature), otherMessage.buildLegacy(hash(2))).toByteArray();
    isBlockhashValid = hash(1)::equals;

    submit(SendRequest.of(signature, forged, SendRequest.NO_LIMIT));
    CompletableFuture<TransactionOutcome> first = service.outcome(signature);
    for (byte[] bytes : List.of(valid.toByteArray(), forged)) {
      advanceSlots(1);
      var request = SendRequest.of(signature, bytes, SendRequest.NO_LIMIT);
      assertEquals(1, sendsDuring(signature, () -> service.submit(request)));
      assertArrayEquals(valid.toByteArray(), sentBytes.get(signature));
    }
    advanceSlots(60);
    assertFalse(first.isDone(), "the forged blockhash must not expire it");
    service.close();
    assertTrue(first.isDone());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void validBytesDoNotInheritTheExpiryOfInvalidOnes(boolean isPoolFull) {
    Transaction valid = signedTransfer();
    Signature signature = valid.signatures().getFirst();
    isBlockhashValid = _ -> false;
    service.onBlockhash(slot - 140, hash(1));
    submit(SendRequest.of(signature, newRequest().transaction(), SendRequest.NO_LIMIT));
    advanceSlots(60);
    assertEquals(Stage.EXPIRED, story(signature).stage());
    Stream.generate(() -> submit(newRequest())).limit(isPoolFull ? POOL_SIZE : 0).forEach(_ -> {});

    submit(SendRequest.of(signature, valid.toByteArray(), SendRequest.NO_LIMIT));
    assertEquals(Stage.QUEUED, story(signature).stage());
    service.close();
    assertInstanceOf(Unknown.class, outcome(signature));
  }

  @Test
  void aTransactionThatWasSentOnceIsPooledWhenSubmittedWithRetries() {
    Stream.generate(() -> submit(newRequest())).limit(POOL_SIZE / 2).forEach(_ -> {});
    Transaction valid = signedTransfer();
    Signature signature = valid.signatures().getFirst();
    var request = SendRequest.of(signature, valid.toByteArray(), slot + 150);
    var forged = SendRequest.of(signature, newRequest().transaction(), slot);
    submit(forged.withRetries(0));
    assertEquals(new Unknown("it is sent once, and not tracked"), outcome(signature));
    assertEquals(1, sendsDuring(signature, () -> service.submit(request.withRetries(0))));
    assertEquals(Submission.DUPLICATE, service.submit(forged));
    assertEquals(Submission.DUPLICATE, service.submit(forged.withRetries(0)));
    assertArrayEquals(valid.toByteArray(), sentBytes.get(signature));
    assertEquals(Map.of(EndReason.SENT_ONCE, 1L), endings());
    assertEquals(0, service.poolOverflows());

    submit(request);
    assertEquals(Stage.QUEUED, story(signature).stage());
    assertEquals(2, sendsDuring(signature, () -> advanceSlots(16)));
  }
}
