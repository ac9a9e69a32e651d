package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.leader.SlotSource;

/// Tests the requests that the service makes, and its cache of statuses.
final class StatusPollingTest extends SendTransactionFixture {
  private long slotOfStatuses(Signature... signatures) throws RpcException {
    return service.statuses(List.of(signatures), false).slot();
  }

  @Test
  void aStatusIsCachedForThreeSecondsOrOnceFinalizedForGood() {
    Signature processed = submit(newRequest());
    Signature finalized = submit(newRequest());
    recentStatuses.put(processed, status(slot, "processed"));
    recentStatuses.put(finalized, status(slot, "finalized"));
    advanceSlots(1);
    isRpcDown = true;
    advanceSlots(11);
    assertEquals("processed", service.cachedStatus(processed).orElseThrow().commitment());
    advanceSlots(1);
    assertEquals(Optional.empty(), service.cachedStatus(processed));
    assertEquals("finalized", service.cachedStatus(finalized).orElseThrow().commitment());
  }

  @Test
  void theContextSlotIsOneAtWhichAllStatusesHold() throws RpcException {
    Signature finalized = newRequest().signature();
    Signature absent = newRequest().signature();
    recentStatuses.put(finalized, status(900, "finalized"));
    long firstSlot = slotOfStatuses(finalized);
    advanceSlots(10);
    assertEquals(firstSlot, slotOfStatuses(finalized));
    assertEquals(slot, slotOfStatuses(finalized, absent));

    slot++;
    nowNs += SLOT_NS / 2;
    assertEquals(slot - 1, slotOfStatuses(absent, newRequest().signature()), "still cached");

    Signature dropped = newRequest().signature();
    recentStatuses.put(dropped, status(1_005, "processed"));
    service.onFinalized(1_006, 1_004);
    assertEquals(
        new ClusterRpc.Statuses(1_004, List.of(Optional.empty())),
        service.statuses(List.of(dropped), false));
  }

  @Test
  void onePollExpiresSeveralBatches() {
    failingMethod = "getSlot";
    for (int i = 0; i < POOL_SIZE; i++) {
      submit(newRequest());
    }
    advanceSlots(200);
    failingMethod = "";
    advanceSlots(1);
    assertEquals(Map.of(EndReason.EXPIRED, 64L), endings());
    advanceSlots(6);
    assertEquals(Map.of(EndReason.EXPIRED, (long) POOL_SIZE), endings());
  }

  @Test
  void aStatusThatOnlyTheHistoryHasRulesOutExpiry() {
    archivedStatuses.put(submit(newRequest()), status(slot - 50, "finalized"));
    advanceSlots(220);
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @Test
  void aFailedSearchIsRetriedBeforeTheVerdict() {
    maxSearchSize = 0;
    historyErrorCode = -32603;
    submit(newRequest());
    advanceSlots(260);
    assertEquals(Map.of(), endings());
    maxSearchSize = 16;
    advanceSlots(1);
    assertEquals(Map.of(EndReason.EXPIRED, 1L), endings());
  }

  @Test
  void withoutAHistoryASimulationOrAReceivedBlockRulesOutExpiry() {
    rpcHasHistory = false;
    submit(newRequest());
    service.onAlreadyProcessed(submit(newRequest()));
    service.onBlock(slot + 1, slot, List.of(submit(newRequest())));
    advanceSlots(1);
    advanceBlocks(220);
    assertEquals(Map.of(EndReason.EXPIRED, 1L, EndReason.NO_HISTORY, 2L), endings());
  }

  @Test
  void theHistoryIsSearchedForFewSignaturesAtATime() {
    maxSearchSize = 16;
    isBlockhashValid = _ -> false;
    for (int i = 0; i < POOL_SIZE; i++) {
      submit(newRequest());
    }
    advanceSlots(220);
    assertEquals(Map.of(EndReason.NO_HISTORY, (long) POOL_SIZE), endings());
  }

  @Test
  void aValidTransactionIsNotSearchedInTheHistory() {
    Signature signature = submit(newRequest());
    advanceSlots(40);
    assertEquals(0, Collections.frequency(requestedMethods, "getSlot"));
    assertNull(outcome(signature));
  }

  @Test
  void everyBlockhashGetsItsTurnToBeChecked() {
    List<Hash> checked = new ArrayList<>();
    isBlockhashValid = blockhash -> !checked.add(blockhash);
    for (int i = 0; i < 40; i++) {
      submit(newRequest());
    }
    advanceSlots(14);
    assertEquals(40, checked.size());
    assertEquals(40, checked.stream().distinct().count());
  }

  @Test
  void anInvalidBlockhashIsCheckedOncePerSecond() {
    isBlockhashValid = _ -> false;
    submit(newRequest());
    advanceSlots(21);
    assertEquals(5, Collections.frequency(requestedMethods, "isBlockhashValid"));
    assertEquals(5, Collections.frequency(requestedMethods, "getEpochInfo"));
  }

  @ParameterizedTest
  @CsvSource({"SHREDS, EXPIRED", "RPC, RETRIES_EXHAUSTED"})
  void transactionsThatNobodyAwaitsCostTwoCallsASecond(SlotSource source, EndReason ending) {
    slotSource = source;
    advanceSlots(100);
    isBlockhashValid = _ -> false;
    for (int i = 0; i < 40; i++) {
      service.onBlockhash(slot, hash(i + 1));
      assertEquals(Submission.ACCEPTED, service.submitUnawaited(newRequest()));
      advanceSlots(1);
    }
    requestedMethods.clear();
    advanceSlots((int) (Duration.ofSeconds(10).toNanos() / SLOT_NS));
    assertEquals(20, requestedMethods.size(), requestedMethods::toString);
    advanceSlots(300);
    assertEquals(Set.of("getSignatureStatuses", "getEpochInfo"), Set.copyOf(requestedMethods));
    assertEquals(Map.of(ending, 40L), endings());
  }

  @Test
  void aNonceEndsAtTheSlotOfItsAccountWhenOtherMethodsLag() {
    Signature signature = submit(newNonceRequest());
    advanceSlots(10);
    currentMethod = "getAccountInfo";
    for (; rpcLagSlots < 60; rpcLagSlots++) {
      advanceSlots(1);
    }
    advanceSlots(10);
    isNonceUsed = true;
    long landedSlot = slot;
    advanceSlots(60);
    assertNull(outcome(signature));
    recentStatuses.put(signature, status(landedSlot, "finalized"));
    advanceSlots(10);
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @ParameterizedTest
  @CsvSource({"0, NO_HISTORY", "20, EXPIRED"})
  void onlyABlockhashThatWasSeenValidExpiresAndThatNeedsNoHistory(
      int validSlots, EndReason reason) {
    rpcHasHistory = false;
    long lastValidSlot = slot + validSlots;
    isBlockhashValid = _ -> slot < lastValidSlot;
    submit(newRequest());
    advanceSlots(200);
    assertEquals(Map.of(reason, 1L), endings());
  }

  @Test
  void aNonceThatCannotBeCheckedEndsTheWait() {
    failingMethod = "isBlockhashValid";
    isNonceUsed = true;
    SendRequest request = newNonceRequest();
    Signature signature = submit(SendRequest.of(request.signature(), request.transaction(), slot));
    advanceSlots(250);
    assertInstanceOf(TransactionOutcome.Unknown.class, outcome(signature));
  }
}
