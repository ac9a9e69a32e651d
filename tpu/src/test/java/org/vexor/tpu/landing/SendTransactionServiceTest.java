package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.Submission;

final class SendTransactionServiceTest extends SendTransactionFixture {
  @Test
  void tracksAnIncludedTransactionUntilItIsFinalized() {
    Signature one = submit(request());
    recentStatuses.put(one, status(slot, "processed"));
    advanceSlots(20);
    assertEquals(1, service.open());
    recentStatuses.put(one, status(slot - 20, "confirmed"));
    advanceSlots(1);
    assertEquals(0, service.open());
    recentStatuses.put(one, status(slot - 21, "finalized"));
    advanceSlots(5);
    assertEquals(List.of(Step.ACCEPTED, Step.SEEN, Step.CONFIRMED, Step.FINALIZED), steps);
    assertEquals(1, sent(one).size());
    assertFalse(service.isTracked(one));
  }

  @Test
  void aReceivedBlockPausesRetriesButHasNoResult() throws Exception {
    lagSlots = 30;
    Signature one = submit(request());
    long included = slot;
    service.onBlock(included, List.of(one));
    advanceSlots(20);
    assertEquals(1, sent(one).size());
    assertEquals(1, service.open());
    assertEquals(List.of(Optional.empty()), service.statuses(List.of(one), false).each());
    recentStatuses.put(
        one,
        Map.of("slot", included, "confirmationStatus", "confirmed", "err", JSON.readTree(FAILURE)));
    advanceSlots(1);
    assertEquals(Optional.of(FAILURE), story(one).seen().orElseThrow().error());
    assertEquals(0, service.open());
  }

  @Test
  void resendsWhenTheRpcNodeHasPassedADroppedFork() {
    Signature one = submit(request());
    recentStatuses.put(one, status(slot, "processed"));
    advanceSlots(1);
    recentStatuses.clear();
    lagSlots = 10;
    advanceSlots(5);
    assertEquals(Stage.SEEN, story(one).stage(), "a lagging node has not reached the block");
    lagSlots = 0;
    advanceSlots(1);
    assertEquals(Step.DROPPED, steps.getLast());
    assertEquals(2, sent(one).size());
  }

  @Test
  void theFinalizedChainOverridesAnRpcNodeOnADeadFork() {
    Signature one = submit(request());
    long dead = slot;
    recentStatuses.put(one, status(dead, "processed"));
    advanceSlots(2);
    service.onFinalized(dead + 1, dead - 1);
    assertEquals(2, sent(one).size());
    advanceSlots(2);
    assertEquals(Optional.empty(), story(one).seen());
    assertEquals(Optional.empty(), service.cachedStatus(one));
  }

  @Test
  void aConfirmedTransactionIsNotDroppedAfterAFailover() {
    Signature one = submit(request());
    recentStatuses.put(one, status(slot, "confirmed"));
    advanceSlots(1);
    recentStatuses.clear();
    advanceSlots(20);
    assertEquals("confirmed", story(one).commitment());
  }

  @Test
  void expiresManyBlockhashesByBlockHeightInOnePass() {
    List<Signature> all = Stream.generate(() -> submit(request())).limit(POOL_SIZE).toList();
    long submitted = slot;
    advanceSlots(150);
    assertEquals(POOL_SIZE, service.open());
    advanceSlots(12);
    for (Signature each : all) {
      assertEquals(Stage.EXPIRED, story(each).stage());
      assertTrue(sent(each).size() > 15 && sent(each).getLast() <= submitted + 150);
    }
  }

  @Test
  void skippedSlotsExtendTheRetries() {
    Signature one = submit(request());
    long submitted = slot;
    for (int i = 0; i < 90; i++) {
      advanceSlots(2);
      skippedSlots++;
    }
    assertTrue(sent(one).getLast() > submitted + 170);
    assertEquals(1, service.open());
  }

  @Test
  void aKnownBlockhashEndsRetriesOnTimeDuringAnOutage() {
    service.onBlockhash(slot - 100, hash(1));
    long lastValid = slot + 50;
    isDown = true;
    Signature one = submit(request());
    advanceSlots(100);
    assertTrue(sent(one).size() > 5 && sent(one).getLast() <= lastValid, sent(one).toString());
    assertEquals(1, service.open(), "only an RPC node can prove that it did not land");
  }

  @Test
  void aResubmissionIsSentAfterTheRetriesHaveEnded() {
    service.onBlockhash(slot - 150, hash(1));
    SendRequest request = request();
    Signature one = submit(request);
    advanceSlots(20);
    assertEquals(1, sent(one).size());
    assertEquals(Submission.DUPLICATE, service.submit(request));
    assertEquals(2, sent(one).size());
  }

  @Test
  void aLaggingNodeCannotExpireABlockhashThatItHasNotReached() {
    lagSlots = 60;
    isBlockhashValid = _ -> false;
    Signature one = submit(request());
    advanceSlots(55);
    assertEquals(1, service.open());
    advanceSlots(15);
    assertEquals(Stage.EXPIRED, story(one).stage());
  }

  @Test
  void aTransactionThatLandedLongAgoIsNotExpired() {
    isBlockhashValid = _ -> false;
    Signature one = submit(request());
    archivedStatuses.put(one, status(5, "finalized"));
    advanceSlots(20);
    assertEquals("finalized", story(one).commitment());
  }

  @Test
  void anExpiryNamesAnUnfundedPayerAndAMissingHistory() {
    isBlockhashValid = _ -> false;
    balance = 0;
    hasHistory = false;
    Signature one = submit(request());
    advanceSlots(20);
    assertEquals(
        "EXPIRED: its blockhash expired; the RPC node has no transaction history, and found it in"
            + " no recent block; its fee payer "
            + PAYER
            + " has no lamports",
        story(one).reason());
  }

  @Test
  void aLongOutageEndsATransactionAsUnknown() {
    isDown = true;
    Signature one = submit(request());
    advanceSlots(239);
    assertEquals(1, service.open());
    advanceSlots(2);
    assertEquals(Stage.ENDED, story(one).stage());
    assertTrue(story(one).reason().startsWith("UNKNOWN"));
  }

  @Test
  void aTransactionWithAnUnknownOutcomeStartsAfreshWhenResubmitted() {
    isDown = true;
    SendRequest request = request();
    Signature one = submit(request);
    advanceSlots(241);
    submit(SendRequest.of(one, request.transaction(), SendRequest.NO_LIMIT));
    assertEquals(Stage.QUEUED, story(one).stage());
  }

  @Test
  void aFullPoolStillSendsEachTransactionOnce() {
    for (int i = 0; i < POOL_SIZE; i++) {
      submit(request().withRetries(0));
    }
    advanceSlots(2);
    List<Signature> retried =
        Stream.generate(() -> submit(request())).limit(POOL_SIZE / 2).toList();
    SendRequest overflow = request();
    submit(overflow);
    advanceSlots(20);
    assertTrue(retried.stream().allMatch(each -> sent(each).size() > 1));
    assertEquals(1, sent(overflow.signature()).size());
    assertEquals(1, service.poolOverflows());
    submit(overflow);
    assertEquals(2, sent(overflow.signature()).size());
  }

  @Test
  void clientsShareTheStatusRequestsOfTheRetryLoop() throws RpcException {
    Signature one = submit(request());
    advanceSlots(1);
    assertEquals(slot, service.statuses(List.of(one, one), false).slot());
    assertEquals(List.of("getSignatureStatuses"), requests);
  }

  @Test
  void closingEndsEveryTransaction() {
    Signature one = submit(request());
    service.close();
    assertEquals(Stage.ENDED, story(one).stage());
    assertEquals(0, service.open());
    assertEquals(Submission.CLOSED, service.submit(request()));
  }
}
