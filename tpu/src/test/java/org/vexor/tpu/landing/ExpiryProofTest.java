package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.history.TransactionOutcome.Expired;
import org.vexor.tpu.history.TransactionOutcome.Succeeded;
import org.vexor.tpu.history.TransactionOutcome.Unknown;
import org.vexor.tpu.leader.SlotSource;

/// Tests which responses of an RPC node prove that a transaction has expired.
final class ExpiryProofTest extends SendTransactionFixture {
  @Test
  void aFailedHistorySearchIsNoProofOfExpiry() {
    isBlockhashValid = _ -> false;
    rpcHasHistory = false;
    historyErrorCode = -32019; // the long-term storage is unreachable
    Signature signature = submit(newRequest());
    archivedStatuses.put(signature, status(5, "finalized"));
    advanceSlots(60);
    assertNull(outcome(signature));
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(20)));
    rpcHasHistory = true;
    advanceSlots(1);
    assertEquals(new Succeeded(5, "finalized"), outcome(signature));
  }

  /// A provider without a history responds with the same error code.
  @Test
  void aRefusalOfTheBatchSizeDoesNotSkipTheHistory() {
    maxSignatures = 5;
    for (int i = 0; i < 12; i++) {
      Signature signature = submit(newRequest());
      if (i % 2 == 0) {
        archivedStatuses.put(signature, status(5, "finalized"));
      }
    }
    advanceSlots(20);
    isBlockhashValid = _ -> false;
    advanceSlots(60);
    assertEquals(Map.of(EndReason.SUCCEEDED, 6L, EndReason.EXPIRED, 6L), endings());
  }

  @Test
  void anRpcNodeThatWasStuckCannotExpireANewerBlockhash() {
    stall(Duration.ofSeconds(25));
    // The cluster is 100 slots ahead, and the node now catches up.
    long blockhashSlot = slot + 100;
    isBlockhashValid = _ -> slot >= blockhashSlot;
    Signature signature = submit(newRequest());
    advanceSlots(160);
    assertNull(outcome(signature));
  }

  @ParameterizedTest
  @CsvSource({"SHREDS, false", "SHREDS, true", "RPC, false", "RPC, true"})
  void oldBytesThatTheHistoryLacksAreUnknown(SlotSource source, boolean usesNonce) {
    slotSource = source;
    advanceSlots(100);
    isBlockhashValid = _ -> false;
    isNonceUsed = true;
    Signature signature = submit(usesNonce ? newNonceRequest() : newRequest());
    advanceSlots(320);
    Unknown unknown = assertInstanceOf(Unknown.class, outcome(signature));
    assertTrue(unknown.reason().endsWith("before you sign again"), unknown.reason());
    assertEquals(source == SlotSource.SHREDS, unknown.reason().contains("can no longer land"));
    assertFalse(service.isTracked(signature));
  }

  @ParameterizedTest
  @CsvSource({"139, EXPIRED", "141, NO_HISTORY"})
  void aNonceExpiresOnlyIfItsObservationWasUnbroken(int outageSlots, EndReason reason) {
    submit(newNonceRequest());
    advanceSlots(1_000);
    isRpcDown = true;
    isNonceUsed = true;
    advanceSlots(outageSlots);
    isRpcDown = false;
    advanceSlots(20);
    assertEquals(Map.of(reason, 1L), endings());
  }

  @Test
  void aTransactionThatLandedDuringALongOutageIsFoundInTheHistory() {
    Signature signature = submit(newRequest());
    advanceSlots(10);
    isRpcDown = true;
    archivedStatuses.put(signature, status(slot + 1, "finalized"));
    advanceSlots(400);
    isRpcDown = false;
    isBlockhashValid = _ -> false;
    advanceSlots(20);
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @Test
  void oldBytesAreSearchedHoweverLongThatTakes() {
    slotSource = SlotSource.RPC;
    advanceSlots(100);
    isBlockhashValid = _ -> false;
    rpcHasHistory = false;
    historyErrorCode = -32019;
    archivedStatuses.put(submit(newRequest()), status(5, "finalized"));
    advanceSlots(400);
    rpcHasHistory = true;
    advanceSlots(5);
    assertEquals(Map.of(EndReason.SUCCEEDED, 1L), endings());
  }

  @Test
  void aNonceThatAnotherTransactionUsesAtOnceExpires() {
    submit(newNonceRequest());
    advanceSlots(2);
    isNonceUsed = true;
    advanceSlots(60);
    assertEquals(Map.of(EndReason.EXPIRED, 1L), endings());
  }

  @Test
  void aNonceAccountWithoutDataIsNoProofOfExpiry() {
    hasAccountData = false;
    historyErrorCode = RpcException.NO_RESPONSE;
    Signature signature = submit(newNonceRequest());
    advanceSlots(200);
    assertNull(outcome(signature));
  }

  @Test
  void aBlockhashThatWasSeenValidExpiresWithoutTheMarginForLag() {
    Signature signature = submit(newRequest());
    advanceSlots(6);
    isBlockhashValid = _ -> false;
    advanceSlots(10 + ExpiryProof.FORK_MARGIN_SLOTS);
    assertInstanceOf(Expired.class, outcome(signature));
  }
}
