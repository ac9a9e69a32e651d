package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionOutcome.Expired;
import org.vexor.tpu.history.TransactionOutcome.Failed;
import org.vexor.tpu.history.TransactionOutcome.Rejected;
import org.vexor.tpu.history.TransactionOutcome.Succeeded;
import org.vexor.tpu.history.TransactionOutcome.Unknown;

/// Tests the outcome that a caller gets, and that each ending is counted.
final class OutcomeTest extends SendTransactionFixture {
  @Test
  void successIsReportedAtTheRequiredCommitmentAndCountedAtFinality() {
    Signature signature = submit(newRequest());
    long includedSlot = slot;
    recentStatuses.put(signature, status(includedSlot, "processed"));
    advanceSlots(1);
    assertNull(outcome(signature));
    assertInstanceOf(Unknown.class, story(signature).outcome());
    assertEquals(new Succeeded(includedSlot, "processed"), story(signature).outcome("processed"));

    recentStatuses.put(signature, status(includedSlot, "confirmed"));
    advanceSlots(1);
    assertEquals(new Succeeded(includedSlot, "confirmed"), outcome(signature));
    requestedMethods.clear();
    recentStatuses.put(signature, status(includedSlot, "processed"));
    advanceSlots(8);
    assertEquals(Collections.nCopies(2, "getSignatureStatuses"), requestedMethods);
    assertEquals("confirmed", story(signature).commitment());

    recentStatuses.put(signature, status(includedSlot, "finalized"));
    advanceSlots(4);
    assertEquals(new Succeeded(includedSlot, "finalized"), outcome(signature));
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
    assertEquals(
        Submission.DUPLICATE, service.submit(SendRequest.of(signature, new byte[1], slot)));
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @Test
  void theResultOfAnotherForkReplacesTheFirst() throws Exception {
    Signature signature = submit(newRequest());
    recentStatuses.put(signature, status(slot, "processed"));
    advanceSlots(1);
    long includedSlot = slot;
    var error = JSON.readTree(EXECUTION_ERROR);
    recentStatuses.put(
        signature, Map.of("slot", slot, "confirmationStatus", "finalized", "err", error));
    CompletableFuture<TransactionOutcome> outcome = service.outcome(signature);
    advanceSlots(1);
    assertEquals(new Failed(includedSlot, "finalized", EXECUTION_ERROR), outcome.getNow(null));
    assertEquals(outcome.getNow(null), story(signature).outcome());
    assertEquals(List.of(includedSlot - 1), story(signature).dropped());
    assertEquals(Map.of(EndReason.FAILED, 1L), endings());
  }

  @Test
  void theErrorOfAnEquivocatingBlockIsNotKept() throws Exception {
    Signature signature = submit(newRequest());
    long includedSlot = slot;
    recentStatuses.put(signature, Map.of("slot", slot, "err", JSON.readTree(EXECUTION_ERROR)));
    advanceSlots(1);
    recentStatuses.put(signature, status(includedSlot, "confirmed"));
    advanceSlots(1);
    assertEquals(new Succeeded(includedSlot, "confirmed"), story(signature).outcome());
  }

  @Test
  void aResubmissionForgetsTheErrorOfABlockThatWasNeverConfirmed() throws Exception {
    SendRequest request = newRequest();
    Signature signature = submit(request);
    recentStatuses.put(signature, Map.of("slot", slot, "err", JSON.readTree(EXECUTION_ERROR)));
    advanceSlots(1);
    isRpcDown = true;
    advanceBlocks(200);
    stall(Duration.ofMinutes(31));
    isRpcDown = false;
    recentStatuses.put(signature, status(1_004, "finalized"));
    submit(SendRequest.of(signature, request.transaction(), SendRequest.NO_LIMIT));
    advanceSlots(1);
    assertEquals(new Succeeded(1_004, "finalized"), story(signature).outcome());
  }

  @Test
  void aRefusalIsRejected() {
    SendRequest request = newRequest();
    Signature signature = request.signature();
    assertEquals(new Unknown("it is not in the history"), outcome(signature));
    assertEquals(
        Submission.STALE,
        service.submit(SendRequest.of(signature, request.transaction(), slot - 1)));
    assertEquals(new Rejected("STALE"), outcome(signature));
    Signature empty = newRequest().signature();
    assertEquals(Submission.EMPTY, service.submit(SendRequest.of(empty, new byte[0], slot)));
    assertEquals(new Rejected("EMPTY"), outcome(empty));
    assertEquals(Map.of(EndReason.REJECTED, 2L), endings());
  }

  @Test
  void aCallerMaySubmitAReplacementFromItsCallback() {
    isBlockhashValid = hash(3)::equals;
    service.onBlockhash(slot - 140, hash(1));
    List<Signature> replacements = new ArrayList<>();
    Signature signature = submit(newRequest());
    submit(newRequest());
    CompletableFuture<TransactionOutcome> outcome = service.outcome(signature);
    var _ = outcome.thenRun(() -> replacements.add(submit(newRequest())));
    advanceSlots(48);
    assertEquals(
        new Expired("its blockhash expired; the RPC node found it in no block"),
        outcome.getNow(null));
    assertEquals(outcome.getNow(null), story(signature).outcome());
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(20)));
    assertNull(outcome(replacements.getFirst()));
  }

  @Test
  void aDurableNonceIsResentUntilItIsUsed() {
    Signature signature = submit(newNonceRequest());
    advanceBlocks(300);
    stall(Duration.ofHours(1));
    assertEquals(2, sendsDuring(signature, () -> advanceBlocks(16)));
    assertNull(outcome(signature));
    isNonceUsed = true;
    advanceSlots(40);
    assertEquals(
        new Expired("its durable nonce was used; the RPC node found it in no block"),
        outcome(signature));
  }

  @Test
  void aHaltedClusterEndsTheWaitAfter30MinutesAndTheRetriesAfterSevenDays() {
    Signature signature = submit(newRequest());
    stall(Duration.ofMinutes(29));
    assertNull(outcome(signature));
    stall(Duration.ofMinutes(2));
    assertInstanceOf(Unknown.class, outcome(signature));
    assertEquals(0, service.unconfirmedCount());
    assertTrue(sendsDuring(signature, () -> stall(Duration.ofDays(6))) > 0);
    assertEquals(Map.of(), endings());
    stall(Duration.ofDays(1));
    assertEquals(Map.of(EndReason.TIMED_OUT, 1L), endings());
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(20)));
  }

  @Test
  void aTransactionPastItsLastBlockIsKeptFor30MinutesWithoutAnRpcNode() {
    isRpcDown = true;
    submit(newRequest());
    advanceBlocks(200);
    stall(Duration.ofMinutes(29));
    assertEquals(Map.of(), endings());
    stall(Duration.ofMinutes(1));
    assertEquals(Map.of(EndReason.TIMED_OUT, 1L), endings());
  }

  @Test
  void aNewSubmissionAfterAnUnknownOutcomeGetsANewOutcome() {
    isRpcDown = true;
    SendRequest request = newRequest();
    Signature signature = submit(request);
    CompletableFuture<TransactionOutcome> first = service.outcome(signature);
    advanceSlots(241);
    assertInstanceOf(Unknown.class, first.getNow(null));
    submit(SendRequest.of(signature, request.transaction(), SendRequest.NO_LIMIT));
    advanceSlots(2);
    assertNull(outcome(signature));
    assertEquals(1, service.unconfirmedCount());
  }

  @Test
  void aNodeOnAnotherForkCannotExpireAConfirmedTransaction() {
    Signature signature = submit(newNonceRequest());
    advanceSlots(40);
    isNonceUsed = true;
    finalityLagSlots = 32;
    advanceSlots(40);
    assertNull(outcome(signature));
    recentStatuses.put(signature, status(1_041, "finalized"));
    advanceSlots(32);
    assertEquals(new Succeeded(1_041, "finalized"), outcome(signature));
  }

  @Test
  void aTransactionThatAdvancesANonceMayHaveARecentBlockhash() {
    isNonceUsed = true;
    isBlockhashValid = _ -> true;
    Signature signature = submit(newNonceRequest());
    advanceSlots(100);
    assertNull(outcome(signature));
    isBlockhashValid = _ -> false;
    advanceSlots(40);
    assertInstanceOf(Expired.class, outcome(signature));
  }

  @Test
  void expiryWithoutATransactionHistoryIsUnknown() {
    isBlockhashValid = _ -> false;
    rpcHasHistory = false;
    Signature signature = submit(newRequest());
    CompletableFuture<TransactionOutcome> outcome = service.outcome(signature);
    advanceSlots(48);
    assertInstanceOf(Unknown.class, outcome.getNow(null));
    assertEquals(Stage.ENDED, story(signature).stage());
    assertEquals(Map.of(EndReason.NO_HISTORY, 1L), endings());
  }

  @Test
  void requestsThatKeepFailingEndTheWaitLikeAnOutage() {
    SendRequest request = newNonceRequest();
    Signature signature = submit(SendRequest.of(request.signature(), request.transaction(), slot));
    isNonceUsed = true;
    rpcHasHistory = false;
    historyErrorCode = -32603;
    advanceSlots(236);
    assertNull(outcome(signature));
    advanceSlots(10);
    assertInstanceOf(Unknown.class, outcome(signature));
    stall(Duration.ofMinutes(30));
    assertEquals(Map.of(EndReason.TIMED_OUT, 1L), endings());
  }

  @Test
  void aLongStallDoesNotShortenTheWaitForFinality() {
    Signature signature = submit(newRequest());
    stall(Duration.ofHours(1));
    finalityLagSlots = 32;
    advanceBlocks(186);
    recentStatuses.put(signature, status(slot - 40, "finalized"));
    advanceSlots(1);
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @Test
  void aRefusalDoesNotHideAPendingCopy() {
    Signature signature = submit(newRequest());
    assertEquals(Submission.EMPTY, service.submit(SendRequest.of(signature, new byte[0], slot)));
    assertEquals(
        Submission.TOO_LARGE, service.submit(SendRequest.of(signature, new byte[4_097], slot)));
    assertEquals(Stage.QUEUED, story(signature).stage());
    assertNull(outcome(signature));
  }

  @Test
  void aConfirmedStatusThatHasLeftTheCacheIsFinalized() {
    Signature signature = submit(newRequest());
    long includedSlot = slot;
    recentStatuses.put(signature, status(includedSlot, "confirmed"));
    advanceSlots(1);
    recentStatuses.clear();
    advanceSlots(298);
    assertEquals(Map.of(), endings());
    advanceSlots(5);
    assertEquals(new Succeeded(includedSlot, "finalized"), outcome(signature));
  }

  @Test
  void aResultReplacesAnUnknownOutcome() {
    isRpcDown = true;
    Signature signature = submit(newRequest());
    advanceSlots(241);
    isRpcDown = false;
    recentStatuses.put(signature, status(1_002, "confirmed"));
    advanceSlots(1);
    assertEquals(new Succeeded(1_002, "confirmed"), outcome(signature));
  }

  @Test
  void aDroppedForkWithdrawsItsResult() {
    Signature signature = submit(newRequest());
    recentStatuses.put(signature, status(slot, "confirmed"));
    advanceSlots(1);
    recentStatuses.put(signature, status(slot, "confirmed"));
    long otherSlot = slot;
    advanceSlots(4);
    assertEquals(new Succeeded(otherSlot, "confirmed"), outcome(signature));
  }

  @Test
  void anOutageEndsTheWaitOnlyAfterTheEstimatedLifetimeOfANewBlockhash() {
    isRpcDown = true;
    submit(newRequest());
    advanceSlots(241);
    SendRequest unsent = newRequest();
    SendRequest request = service.newRequest(unsent.signature(), unsent.transaction());
    assertEquals(
        service.currentPlan().estimate().orElseThrow().latest() + 200, request.lastValidSlot());
    assertEquals(200, SendTransactionService.slotsFor(150));
    Signature signature = submit(request);
    advanceSlots((int) (request.lastValidSlot() - slot));
    assertNull(outcome(signature));
    advanceSlots(1);
    assertInstanceOf(Unknown.class, outcome(signature));
  }

  @Test
  void closingReportsUnknown() {
    CompletableFuture<TransactionOutcome> outcome = service.outcome(submit(newRequest()));
    service.close();
    assertEquals(new Unknown("the sender was closed"), outcome.getNow(null));
    assertEquals(Map.of(EndReason.CLOSED, 1L), endings());
  }
}
