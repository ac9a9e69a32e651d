package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Stage;

/// Tests transactions that wait for the only allowed leader, whose window begins at slot 1100.
final class HeldTransactionsTest extends SendTransactionFixture {
  HeldTransactionsTest() {
    super(TransactionPool.Evidence.RPC, SendOptions.DEFAULT.withLeaderFilter(PAYER::equals));
  }

  @Override
  Pubkey leaderOf(long leaderSlot) {
    return leaderSlot / 4 == 1_100 / 4 ? PAYER : Pubkey.of(hash(1).bytes());
  }

  @Test
  void aDuplicateIsHeldToo() {
    SendRequest request = newRequest().withRetries(0);
    Signature signature = submit(request);
    service.submit(request);
    advanceSlots(110);
    assertEquals(List.of(1_084L), sendSlots(signature));
  }

  @Test
  void theRetryAfterADroppedForkIsHeldToo() {
    Signature signature = submit(newRequest().withRetries(1));
    service.onBlock(slot, List.of(signature));
    advanceSlots(110);
    assertEquals(1_084, sendSlots(signature).getFirst());
  }

  @Test
  void aTransactionThatIsSentOnceIsNotHeldForEver() {
    for (int i = 0; i < POOL_SIZE / 2; i++) {
      submit(newRequest());
    }
    Signature signature = submit(newRequest().withRetries(0));
    stall(Duration.ofMinutes(11));
    assertEquals(Stage.ENDED, story(signature).stage());
  }
}
