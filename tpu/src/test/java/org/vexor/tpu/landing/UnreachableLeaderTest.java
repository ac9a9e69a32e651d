package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.SendAttempt;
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

  @Test
  void aLateDropAlsoRepeatsTheRound() {
    List<SendAttempt> attempts = new ArrayList<>();
    interceptor = Optional.of(attempts::add);
    Signature signature = submit(newRequest().withRetries(0));
    ((LeaderAttempt) attempts.getFirst()).onLost(LossReason.NO_CONNECTION, "");
    assertEquals(0, sendsDuring(signature, () -> advanceSlots(24)));
    ((LeaderAttempt) attempts.getLast()).onLost(LossReason.QUEUE_FULL, "");
    assertEquals(2, sendsDuring(signature, () -> advanceSlots(8)));
  }
}
