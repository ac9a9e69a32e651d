package org.vexor.votor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.certificate.VoteKind;

/// Tests the safety and liveness of a simulated cluster of Votor agents.
final class ConsensusTest {
  private final TestValidators validators = new TestValidators(5);

  /// Asserts that no two nodes finalized different blocks in the same slot.
  private static void assertAgreed(SimulatedCluster cluster) {
    Map<Long, Hash> blocks = new HashMap<>();
    for (Map<Long, Finality> finalizedBySlot : cluster.finalizedByRank) {
      finalizedBySlot.forEach(
          (slot, finality) -> {
            Hash id = finality.block().id();
            assertEquals(id, blocks.computeIfAbsent(slot, _ -> id), "slot " + slot);
          });
    }
  }

  @Test
  void allNodesFinalizeEveryBlock() {
    var cluster = new SimulatedCluster(validators, 1, 0, (_, _) -> true);
    cluster.run(3);
    assertAgreed(cluster);
    for (Map<Long, Finality> finalizedBySlot : cluster.finalizedByRank) {
      for (long slot : LongStream.rangeClosed(1, 9).toArray()) {
        assertTrue(
            finalizedBySlot.containsKey(slot),
            () -> "slot " + slot + " of " + finalizedBySlot.keySet());
      }
    }
    assertTrue(cluster.finalizedByRank.getFirst().values().stream().anyMatch(Finality::isFast));
  }

  @Test
  void finalizesDespiteMessageLoss() {
    var cluster = new SimulatedCluster(validators, 2, 0.3, (_, _) -> true);
    cluster.run(6);
    assertAgreed(cluster);
    for (Map<Long, Finality> finalizedBySlot : cluster.finalizedByRank) {
      assertTrue(finalizedBySlot.size() >= 12, () -> "final: " + finalizedBySlot.keySet());
    }
  }

  @Test
  void slotsOfADeadLeaderAreSkipped() {
    var cluster = new SimulatedCluster(validators, 3, 0, (from, to) -> from != 1 && to != 1);
    cluster.run(6);
    assertAgreed(cluster);
    assertTrue(cluster.skipCertificates.keySet().containsAll(java.util.Set.of(4L, 5L, 6L, 7L)));
    assertTrue(
        cluster.finalizedByRank.getFirst().containsKey(8L), "the next leader builds past them");
    assertEquals(Map.of(), cluster.finalizedByRank.get(1), "who hears nothing knows nothing");
  }

  /// The leader sends one block to half of the nodes and another block to the rest. Neither half
  /// can notarize its block alone, so the nodes cast fallback votes, and the next leader continues
  /// the chain.
  @Test
  void equivocatingLeaderDoesNotForkCluster() {
    var cluster = new SimulatedCluster(new TestValidators(6), 5, 0, (_, _) -> true);
    cluster.equivocateFromRank = 3;
    cluster.run(8);
    assertAgreed(cluster);
    assertTrue(cluster.votes.stream().anyMatch(vote -> vote.kind() == VoteKind.NOTARIZE_FALLBACK));
    for (Map<Long, Finality> finalizedBySlot : cluster.finalizedByRank) {
      assertTrue(
          finalizedBySlot.keySet().stream().anyMatch(slot -> slot > 8),
          () -> "final: " + finalizedBySlot.keySet());
    }
  }

  @Test
  void nothingIsFinalWithoutEnoughStake() {
    var cluster =
        new SimulatedCluster(validators, 4, 0, (from, to) -> from < 2 == to < 2 && from != 4);
    cluster.run(4);
    for (Map<Long, Finality> finalizedBySlot : cluster.finalizedByRank) {
      assertEquals(Map.of(), finalizedBySlot, "two of five here, two there: neither is 60 %");
    }
  }
}
