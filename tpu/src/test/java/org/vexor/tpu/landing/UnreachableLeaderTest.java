package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.send.TpuTarget;

/// Tests transactions without retries while no leader is reachable.
final class UnreachableLeaderTest extends SendTransactionFixture {
  private static final Pubkey SECOND_LEADER = Pubkey.of(hash(1).bytes());

  @Override
  Pubkey leaderOf(long leaderSlot) {
    return leaderSlot / 4 % 2 == 0 ? PAYER : SECOND_LEADER;
  }

  @Test
  void aFailureAtOneLeaderDoesNotMakeUpForADropAtTheOther() {
    // Waiting attempts leave the second leader's queue room for 96.
    TpuTarget second = PlannedTargets.of(service.plan().targets()).getLast();
    var lab = new TpuLab();
    var other = new TpuLab.Transfer(newRequest().signature(), new byte[1], List.of(second));
    for (int i = 0; i < 4_000; i++) {
      lab.send(service.sender(), other);
    }
    List<Signature> signatures =
        Stream.generate(() -> submit(newRequest().withRetries(0))).limit(100).toList();
    advanceSlots(24);
    assertEquals(2, sendSlots(signatures.get(95)).size());
    assertEquals(4, sendSlots(signatures.get(96)).size());
  }
}
