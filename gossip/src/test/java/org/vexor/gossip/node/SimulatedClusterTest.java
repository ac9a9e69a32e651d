package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.packet.memory.Impairment;

/// Simulates a cluster with 10% packet loss. `-Dvexor.gossip.nodes` sets its size; 1000 nodes take
/// a few minutes. The results are deterministic.
final class SimulatedClusterTest {
  private static final System.Logger LOG = System.getLogger(SimulatedClusterTest.class.getName());
  private static final int NODES = Integer.getInteger("vexor.gossip.nodes", 40);
  private static final Impairment LOSSY =
      Impairment.NONE.withLoss(0.1).withDelay(5_000_000, 40_000_000);

  /// The expected duration of one push round: the push interval (100 ms), the mean network delay
  /// (25 ms), and up to one simulation step each at the sender and the receiver.
  private static final double ROUND_MS = 100 + 25 + 2 * SimulatedCluster.STEP_MS;

  private static Results results = new Results(0, 0, 0, 0, 0, 0);

  /// The measurements of one simulation.
  ///
  /// @param convergenceMs time until all nodes know each other
  /// @param propagationMs median time until a value reaches 99% of the nodes
  /// @param before mean deliveries per value and node, before pruning
  /// @param after mean deliveries per value and node, after pruning
  /// @param prunes the number of prune messages sent
  /// @param digest a hash of the counters of all nodes
  private record Results(
      long convergenceMs,
      long propagationMs,
      double before,
      double after,
      long prunes,
      int digest) {}

  @BeforeAll
  static void simulate() {
    try (var cluster = new SimulatedCluster(1)) {
      cluster.impair(LOSSY);
      cluster.add(0, NODES);
      long convergenceMs = cluster.runUntil(() -> cluster.convergedCount() == NODES, 90_000);
      // A node that has just become known is in few active sets until they have rotated.
      cluster.run(30_000);
      long propagationMs = medianPropagationMs(cluster);
      double before = redundancy(cluster, 10);
      redundancy(cluster, 30);
      double after = redundancy(cluster, 10);
      results =
          new Results(
              convergenceMs,
              propagationMs,
              before,
              after,
              cluster.sum(GossipCount.SENT_PRUNES),
              digest(cluster));
    }
    boolean isExplicitRun = System.getProperty("vexor.gossip.nodes") != null;
    LOG.log(
        isExplicitRun
            ? System.Logger.Level.WARNING
            : System.Logger.Level.INFO, // tests only print warnings
        "{0} nodes, predicted rounds {1}: {2}",
        NODES,
        predictedRounds(),
        results);
  }

  /// A single value can miss a node until its next pull request, and which one does depends on
  /// every byte of the contact infos, including the release's version.
  private static long medianPropagationMs(SimulatedCluster cluster) {
    long[] timesMs = new long[5];
    for (int i = 0; i < timesMs.length; i++) {
      int publisher = 7 + i;
      cluster.member(publisher).node.publish(nowMs -> relayedValue(publisher, nowMs));
      int values = i + 1;
      long timeMs = cluster.runUntil(() -> reachedCount(cluster, values) >= 0.99 * NODES, 5_000);
      timesMs[i] = timeMs < 0 ? Long.MAX_VALUE : timeMs;
      long _ = cluster.runUntil(() -> reachedCount(cluster, values) == NODES, 5_000);
    }
    Arrays.sort(timesMs);
    return timesMs[timesMs.length / 2];
  }

  private static int digest(SimulatedCluster cluster) {
    return cluster.members().stream()
        .map(member -> member.node.counters().all().toString())
        .toList()
        .hashCode();
  }

  /// Returns the expected number of push rounds until a value reaches all nodes. With a fanout of 9
  /// and 10% loss, the number of nodes reached grows by a factor of 1 + 0.9 * 9 per round.
  private static double predictedRounds() {
    return Math.log(NODES) / Math.log(1 + 0.9 * 9);
  }

  @Test
  void clusterConverges() {
    assertTrue(results.convergenceMs > 0, results::toString);
  }

  @Test
  void valuesPropagateWithinPredictedRounds() {
    assertTrue(
        results.propagationMs > 0 && results.propagationMs < (predictedRounds() + 3) * ROUND_MS,
        results::toString);
  }

  @Test
  void pruningReducesRedundancy() {
    assertTrue(results.before > 6, () -> "fan-out 9, of which some are lost: " + results);
    assertTrue(results.after < 0.75 * results.before, results::toString);
    assertTrue(results.prunes > 0, results::toString);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    assertEquals(run(3), run(3));
  }

  private static List<?> run(long seed) {
    try (var cluster = new SimulatedCluster(seed)) {
      cluster.impair(LOSSY.withDuplication(0.05));
      cluster.add(0, 12);
      cluster.run(9_000);
      return cluster.members().stream()
          .map(member -> member.node.counters().all().toString())
          .toList();
    }
  }

  /// Publishes `times` values from each of ten origins, and returns the mean deliveries per value
  /// and node.
  private static double redundancy(SimulatedCluster cluster, int times) {
    long stored = storedCount(cluster);
    long duplicates = cluster.sum(GossipCount.VALUES_DUPLICATE);
    for (int i = 0; i < times; i++) {
      for (int owner = 1; owner <= 10; owner++) {
        int number = owner;
        cluster.member(owner).node.publish(nowMs -> relayedValue(number, nowMs));
      }
      cluster.run(200);
    }
    stored = storedCount(cluster) - stored;
    duplicates = cluster.sum(GossipCount.VALUES_DUPLICATE) - duplicates;
    return (double) (stored + duplicates) / stored;
  }

  private static long storedCount(SimulatedCluster cluster) {
    return cluster.sum(GossipCount.VALUES_INSERTED) + cluster.sum(GossipCount.VALUES_REPLACED);
  }

  private static long reachedCount(SimulatedCluster cluster, int values) {
    return cluster.members().stream().filter(member -> member.events.size() >= values).count();
  }

  private static List<CrdsData> relayedValue(int number, long nowMs) {
    return List.of(SimulatedCluster.snapshotHashes(number, nowMs, nowMs));
  }
}
