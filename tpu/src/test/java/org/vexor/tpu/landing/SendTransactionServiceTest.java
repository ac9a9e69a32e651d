package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.Stage;

/// Tests how [SendTransactionService] retries, confirms and expires transactions.
final class SendTransactionServiceTest extends SendTransactionFixture {
  @Test
  void tracksAnIncludedTransactionUntilItIsFinalized() {
    Signature signature = submit(newRequest());
    recentStatuses.put(signature, status(slot, "processed"));
    advanceSlots(20);
    assertEquals(1, service.unconfirmedCount());
    recentStatuses.put(signature, status(slot - 20, "confirmed"));
    advanceSlots(1);
    assertEquals(0, service.unconfirmedCount());
    recentStatuses.put(signature, status(slot - 21, "finalized"));
    advanceSlots(5);
    assertEquals(List.of(Step.ACCEPTED, Step.SEEN, Step.CONFIRMED, Step.FINALIZED), steps);
    assertEquals(1, sendSlots(signature).size());
    assertFalse(service.isTracked(signature));
  }

  @Test
  void aReceivedBlockPausesRetriesButGivesNoExecutionResult() throws Exception {
    rpcLagSlots = 30;
    Signature signature = submit(newRequest());
    long includedSlot = slot;
    service.onBlock(includedSlot, List.of(signature));
    advanceSlots(20);
    assertEquals(1, sendSlots(signature).size());
    assertEquals(1, service.unconfirmedCount());
    assertEquals(List.of(Optional.empty()), service.statuses(List.of(signature), false).values());
    recentStatuses.put(
        signature,
        Map.of(
            "slot",
            includedSlot,
            "confirmationStatus",
            "confirmed",
            "err",
            JSON.readTree(EXECUTION_ERROR)));
    advanceSlots(1);
    assertEquals(Optional.of(EXECUTION_ERROR), story(signature).inclusion().orElseThrow().error());
    assertEquals(0, service.unconfirmedCount());
  }

  @Test
  void resendsWhenTheRpcNodeHasPassedADroppedFork() {
    Signature signature = submit(newRequest());
    recentStatuses.put(signature, status(slot, "processed"));
    advanceSlots(1);
    recentStatuses.clear();
    rpcLagSlots = 10;
    advanceSlots(5);
    assertEquals(
        Stage.SEEN,
        story(signature).stage(),
        "the inclusion must be kept while the RPC node has not reached the block");
    rpcLagSlots = 0;
    advanceSlots(1);
    assertEquals(Step.DROPPED, steps.getLast());
    assertEquals(2, sendSlots(signature).size());
  }

  @Test
  void theFinalizedChainOverridesAnRpcNodeOnADeadFork() {
    Signature signature = submit(newRequest());
    long deadSlot = slot;
    recentStatuses.put(signature, status(deadSlot, "processed"));
    advanceSlots(2);
    service.onFinalized(deadSlot + 1, deadSlot - 1);
    assertEquals(2, sendSlots(signature).size());
    advanceSlots(2);
    assertEquals(Optional.empty(), story(signature).inclusion());
    assertEquals(Optional.empty(), service.cachedStatus(signature));
  }

  @Test
  void aConfirmedTransactionIsNotDroppedAfterAFailover() {
    Signature signature = submit(newRequest());
    recentStatuses.put(signature, status(slot, "confirmed"));
    advanceSlots(1);
    // Simulate a failover to an RPC node that has not seen the transaction.
    recentStatuses.clear();
    advanceSlots(20);
    assertEquals("confirmed", story(signature).commitment());
  }

  @Test
  void expiresManyBlockhashesByBlockHeightInOnePass() {
    List<Signature> signatures =
        Stream.generate(() -> submit(newRequest())).limit(POOL_SIZE).toList();
    long submittedSlot = slot;
    // A blockhash is at most 33 slots ahead of the estimate, or 8 of the slot that finds it valid.
    advanceSlots(170);
    assertEquals(POOL_SIZE, service.unconfirmedCount());
    advanceSlots(30);
    for (Signature signature : signatures) {
      assertEquals(Stage.EXPIRED, story(signature).stage());
      assertTrue(sendSlots(signature).getLast() >= submittedSlot + 158);
    }
    assertEquals(Map.of(EndReason.EXPIRED, (long) POOL_SIZE), endings());
  }

  @Test
  void skippedSlotsExtendTheRetries() {
    Signature signature = submit(newRequest());
    long submittedSlot = slot;
    for (int i = 0; i < 90; i++) {
      advanceSlots(2);
      skippedSlots++;
    }
    assertTrue(sendSlots(signature).getLast() > submittedSlot + 170);
    assertEquals(1, service.unconfirmedCount());
  }

  @Test
  void aKnownBlockhashEndsRetriesOnTimeDuringAnOutage() {
    service.onBlockhash(slot, hash(1));
    advanceBlocks(100);
    long lastValidSlot = slot + 50;
    isRpcDown = true;
    Signature signature = submit(newRequest());
    advanceBlocks(100);
    assertTrue(
        sendSlots(signature).size() > 5 && sendSlots(signature).getLast() <= lastValidSlot,
        sendSlots(signature).toString());
    assertEquals(
        1,
        service.unconfirmedCount(),
        "the transaction must stay pending until an RPC node proves its expiry");
  }

  @Test
  void aResubmissionIsSentAfterTheRetriesHaveEnded() {
    service.onBlockhash(slot, hash(1));
    advanceBlocks(151);
    SendRequest request = newRequest();
    Signature signature = submit(request);
    advanceSlots(20);
    assertEquals(1, sendSlots(signature).size());
    assertEquals(Submission.DUPLICATE, service.submit(request));
    assertEquals(2, sendSlots(signature).size());
  }

  @Test
  void aLaggingNodeCannotExpireABlockhashThatItHasNotReached() {
    rpcLagSlots = 60;
    service.onBlockhash(slot, hash(1));
    isBlockhashValid = _ -> false;
    Signature signature = submit(newRequest());
    advanceSlots(92 + ExpiryProof.FORK_MARGIN_SLOTS);
    assertEquals(1, service.unconfirmedCount());
    advanceSlots(6);
    assertEquals(Stage.EXPIRED, story(signature).stage());
  }

  @Test
  void aTransactionThatLandedLongAgoIsNotExpired() {
    isBlockhashValid = _ -> false;
    Signature signature = submit(newRequest());
    archivedStatuses.put(signature, status(5, "finalized"));
    advanceSlots(48);
    assertEquals("finalized", story(signature).commitment());
  }

  @Test
  void theExpiryReasonMentionsAnUnfundedPayer() {
    service.onBlockhash(slot - 140, hash(1));
    isBlockhashValid = _ -> false;
    payerBalance = 0;
    Signature signature = submit(newRequest());
    advanceSlots(48);
    assertEquals(
        "EXPIRED: its blockhash expired; the RPC node found it in no block; its fee payer "
            + PAYER
            + " has no lamports",
        story(signature).reason());
  }

  @Test
  void aLongOutageEndsATransactionAsUnknown() {
    isRpcDown = true;
    Signature signature = submit(newRequest());
    // The outage timeout is 60 s, which is 240 slots of 250 ms.
    advanceSlots(239);
    assertEquals(1, service.unconfirmedCount());
    advanceSlots(2);
    assertEquals(Stage.ENDED, story(signature).stage());
    assertTrue(story(signature).reason().startsWith("UNKNOWN"));
  }

  @Test
  void aTransactionWithAnUnknownOutcomeStartsAfreshWhenResubmitted() {
    isRpcDown = true;
    SendRequest request = newRequest();
    Signature signature = submit(request);
    // Pass the outage timeout of 240 slots (60 s), so that the transaction is abandoned.
    advanceSlots(241);
    submit(SendRequest.of(signature, request.transaction(), SendRequest.NO_LIMIT));
    assertEquals(Stage.QUEUED, story(signature).stage());
  }

  @Test
  void aFullPoolStillSendsEachTransactionOnce() {
    for (int i = 0; i < POOL_SIZE; i++) {
      submit(newRequest().withRetries(0));
    }
    advanceSlots(2);
    List<Signature> retried =
        Stream.generate(() -> submit(newRequest())).limit(POOL_SIZE / 2).toList();
    SendRequest overflowRequest = newRequest();
    submit(overflowRequest);
    advanceSlots(20);
    assertTrue(retried.stream().allMatch(signature -> sendSlots(signature).size() > 1));
    assertEquals(1, sendSlots(overflowRequest.signature()).size());
    assertEquals(1, service.poolOverflows());
    submit(overflowRequest);
    assertEquals(2, sendSlots(overflowRequest.signature()).size());
  }

  @Test
  void largeTransactionsFillThePoolBySizeUntilTheyEnd() {
    for (int round = 1; round <= 2; round++) {
      List<Signature> submitted = new ArrayList<>();
      for (int i = 0; i <= POOL_SIZE / 2; i++) {
        SendRequest small = newRequest();
        submitted.add(submit(SendRequest.of(small.signature(), new byte[2 * 1_232], slot + 150)));
      }
      assertEquals(POOL_SIZE / 2, service.unconfirmedCount());
      assertEquals(round, service.poolOverflows());
      for (Signature signature : submitted) {
        recentStatuses.put(signature, status(slot, "finalized"));
      }
      advanceSlots(1);
    }
  }

  @Test
  void statusQueriesReuseTheStatusesThatThePollFetched() throws RpcException {
    Signature signature = submit(newRequest());
    advanceSlots(1);
    assertEquals(slot, service.statuses(List.of(signature, signature), false).slot());
    assertEquals(List.of("getSignatureStatuses"), requestedMethods);
  }

  @Test
  void closingEndsEveryTransaction() {
    Signature signature = submit(newRequest());
    service.close();
    assertEquals(Stage.ENDED, story(signature).stage());
    assertEquals(0, service.unconfirmedCount());
    assertEquals(Submission.CLOSED, service.submit(newRequest()));
  }
}
