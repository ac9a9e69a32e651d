package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.TestIdentities;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.packet.memory.Impairment;

/// Simulates a cluster with 10% packet loss. `-Dvexor.gossip.nodes` sets its size; 1000 nodes take
/// a few minutes. The results are deterministic.
final class SimulatedClusterTest {
  private static final System.Logger LOG = System.getLogger(SimulatedClusterTest.class.getName());
  private static final int NODES = Integer.getInteger("vexor.gossip.nodes", 40);
  private static final Impairment LOSSY =
      Impairment.NONE.withLoss(0.1).withDelay(5_000_000, 40_000_000);

  /// One push interval, the mean network delay, and up to one simulation step at each end.
  private static final double ROUND_MS = 100 + 25 + 2 * SimulatedCluster.STEP_MS;

  private static Figures figures = new Figures(0, 0, 0, 0, 0, 0);

  /// @param convergenceMs time until all nodes know each other
  /// @param propagationMs time until a value reaches 99% of the nodes
  /// @param before mean deliveries per value and node, before pruning
  /// @param after the same after pruning
  /// @param digest a hash of the counters of all nodes
  private record Figures(
      long knownMs, long newsMs, double before, double after, long prunes, int digest) {}

  @BeforeAll
  static void simulate() {
    try (var cluster = new SimulatedCluster(1)) {
      cluster.impair(LOSSY);
      cluster.add(0, NODES);
      long knownMs = cluster.runUntil(() -> cluster.complete() == NODES, 90_000);
      cluster.member(7).node.publish(nowMs -> slot(7, nowMs));
      long newsMs = cluster.runUntil(() -> heard(cluster) >= 0.99 * NODES, 5_000);
      double before = redundancy(cluster, 10);
      redundancy(cluster, 30);
      double after = redundancy(cluster, 10);
      figures =
          new Figures(
              knownMs,
              newsMs,
              before,
              after,
              cluster.sum(GossipCount.SENT_PRUNES),
              digest(cluster));
    }
    boolean isAskedFor = System.getProperty("vexor.gossip.nodes") != null;
    LOG.log(
        isAskedFor ? System.Logger.Level.WARNING : System.Logger.Level.INFO, // tests only print warnings
        "{0} nodes, predicted rounds {1}: {2}",
        NODES,
        predictedRounds(),
        figures);
  }

  private static int digest(SimulatedCluster cluster) {
    return cluster.members().stream()
        .map(member -> member.node.counters().all().toString())
        .toList()
        .hashCode();
  }

  /// With a fanout of 9 and 10% loss, the number of nodes reached grows by a factor of 9.1 per
  /// round.
  private static double predictedRounds() {
    return Math.log(NODES) / Math.log(1 + 0.9 * 9);
  }

  @Test
  void everybodyGetsToKnowEverybody() {
    assertTrue(figures.knownMs > 0, figures::toString);
  }

  @Test
  void newsTravelWithinTheRoundsThatTheFanoutPredicts() {
    assertTrue(
        figures.newsMs > 0 && figures.newsMs < (predictedRounds() + 3) * ROUND_MS,
        figures::toString);
  }

  @Test
  void prunesMakeNewsComeLessOften() {
    assertTrue(figures.before > 6, () -> "fan-out 9, of which some are lost: " + figures);
    assertTrue(figures.after < 0.75 * figures.before, figures::toString);
    assertTrue(figures.prunes > 0, figures::toString);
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
    long fresh = taken(cluster);
    long repeated = cluster.sum(GossipCount.VALUES_DUPLICATE);
    for (int i = 0; i < times; i++) {
      for (int owner = 1; owner <= 10; owner++) {
        int number = owner;
        cluster.member(owner).node.publish(nowMs -> slot(number, nowMs));
      }
      cluster.run(200);
    }
    fresh = taken(cluster) - fresh;
    repeated = cluster.sum(GossipCount.VALUES_DUPLICATE) - repeated;
    return (double) (fresh + repeated) / fresh;
  }

  private static long taken(SimulatedCluster cluster) {
    return cluster.sum(GossipCount.VALUES_INSERTED) + cluster.sum(GossipCount.VALUES_REPLACED);
  }

  private static long heard(SimulatedCluster cluster) {
    return cluster.members().stream().filter(member -> !member.heard.isEmpty()).count();
  }

  private static List<CrdsData> slot(int number, long nowMs) {
    return List.of(new CrdsData.LowestSlot(TestIdentities.key(number), nowMs, nowMs));
  }
}
