package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.serve.simulation.Provider.Limit;
import org.vexor.tpu.landing.SendRequest;

/// Runs the deterministic simulation of transaction sending. `-Dvexor.seeds=FIRST-LAST` selects
/// other seeds than the default ones.
final class SendingSimulationTest {
  static LongStream seeds() {
    return System.getProperty("vexor.seeds") == null
        ? LongStream.of(1, 2, 3, 4, 474)
        : SimulationTest.seeds();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aNodeResendsWhileATransactionCanLandAndReportsTrueResults(long seed) throws Exception {
    Set<Limit> limits = limits(seed);
    // Such a provider lacks the leader schedule that a node needs to verify its shreds.
    limits.remove(Limit.FAR_BEHIND);
    List<String> trace = SendingSimulation.run(seed, SendingSimulation.Sender.NODE, limits);
    assertReaches(trace, "FINALIZED", "EXPIRED");
    if (trace.stream().anyMatch(line -> line.endsWith(SendingSimulation.IN_DEAD_BLOCK))) {
      assertReaches(trace, "DROPPED");
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aClientResendsWhileATransactionCanLandAndReportsTrueResults(long seed) throws Exception {
    runClient(seed, limits(seed));
  }

  /// Without retries, the flood fills the sender's table of pending transactions before the pool.
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aFloodingClientDoesNotDelayTheTransactionsOfOthers(long seed) throws Exception {
    new FloodSimulation(seed).run(seed % 2 == 0 ? 0 : SendRequest.ANY);
  }

  @ParameterizedTest
  @EnumSource
  void anExpiredTransactionNeverLandsWhateverTheProviderDoes(Limit limit) throws Exception {
    runClient(1, Set.of(limit));
  }

  private static void runClient(long seed, Set<Limit> limits) throws Exception {
    List<String> trace = SendingSimulation.run(seed, SendingSimulation.Sender.CLIENT, limits);
    boolean isBlind = limits.contains(Limit.MISSING_METHODS) || limits.contains(Limit.FAR_BEHIND);
    assertReaches(trace, "FINALIZED", isBlind ? "ENDED" : "EXPIRED");
  }

  /// An even seed has a third of the limits, on average.
  private static Set<Limit> limits(long seed) {
    var random = new SplittableRandom(~seed);
    Set<Limit> limits = EnumSet.allOf(Limit.class);
    limits.removeIf(_ -> seed % 2 == 1 || random.nextInt(3) > 0);
    return limits;
  }

  private static void assertReaches(List<String> trace, String... steps) {
    for (String step : steps) {
      assertTrue(
          trace.stream().anyMatch(line -> line.endsWith(step)),
          "no transaction reached the step " + step);
    }
  }
}
