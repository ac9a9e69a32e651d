package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the deterministic simulation of transaction sending. `-Dvexor.seeds=FIRST-LAST` selects
/// other seeds than the default ones.
final class SendingSimulationTest {
  static LongStream seeds() {
    return System.getProperty("vexor.seeds") == null
        ? LongStream.rangeClosed(1, 4)
        : SimulationTest.seeds();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aNodeResendsWhileATransactionCanLandAndReportsTrueResults(long seed) throws Exception {
    List<String> trace = SendingSimulation.run(seed, SendingSimulation.Sender.NODE);
    assertReaches(trace, "FINALIZED", "EXPIRED");
    if (trace.stream().anyMatch(line -> line.endsWith(SendingSimulation.IN_DEAD_BLOCK))) {
      assertReaches(trace, "DROPPED");
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void aClientResendsWhileATransactionCanLandAndReportsTrueResults(long seed) throws Exception {
    List<String> trace = SendingSimulation.run(seed, SendingSimulation.Sender.CLIENT);
    assertReaches(trace, "FINALIZED", "EXPIRED");
  }

  private static void assertReaches(List<String> trace, String... steps) {
    for (String step : steps) {
      assertTrue(
          trace.stream().anyMatch(line -> line.endsWith(step)),
          "no transaction reached the step " + step);
    }
  }
}
