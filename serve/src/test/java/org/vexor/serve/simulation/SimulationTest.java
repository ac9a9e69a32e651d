package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.vexor.serve.simulation.FaultSchedule.Fault;
import org.vexor.serve.simulation.FaultSchedule.Kind;

/// Runs the deterministic simulation of nodes and their stream consumers.
/// `-Dvexor.seeds=FIRST-LAST,…` selects other seeds than the default ones.
final class SimulationTest {
  static LongStream seeds() {
    return Stream.of(
            System.getProperty("vexor.seeds", "1-14,53,202,229,376,507,983,1222,1560,1965")
                .split(",", -1))
        .map(range -> range.split("-", -1))
        .flatMapToLong(
            range ->
                LongStream.rangeClosed(
                    Long.parseLong(range[0]), Long.parseLong(range[range.length - 1])));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void theNodeDeliversTheChainOrReportsItsGaps(long seed, @TempDir Path directory)
      throws Exception {
    Simulation.run(seed, directory);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void onTowerTheNodeReportsExactlyTheLostBlocks(long seed, @TempDir Path directory)
      throws Exception {
    TowerSimulation.run(seed, directory);
  }

  @Test
  void aDeadForkInAnOutageDoesNotHideOlderBlocks(@TempDir Path directory) throws Exception {
    int variant = 4;
    ScriptedChain chain = ScriptedChain.irregular(variant);
    long deadFork =
        LongStream.range(ScriptedChain.FIRST_SLOT + 20, ScriptedChain.LAST_SLOT)
            .filter(slot -> chain.deadFork(slot).isPresent())
            .findFirst()
            .orElseThrow();
    var faults =
        new FaultSchedule(
            List.of(
                new Fault(Kind.TURBINE_OUTAGE, deadFork - 10, deadFork - 1),
                new Fault(Kind.WITHHELD, deadFork - 2, deadFork + 2)));
    var node = new Scenario.Node(Scenario.SEGMENTED_LEDGER, faults);
    Simulation.run(1, new Scenario(variant, List.of(node), Scenario.NatsLimits.NONE), directory);
  }

  @ParameterizedTest
  @CsvSource({
    "PARTITION, no current block completed for .*no shreds received for .*the RPC node has reported no slot for .*",
    "TURBINE_OUTAGE, no current block completed for .*no shreds received for .*the RPC node reported a new slot . s ago.*",
    "RPC_OUTAGE, lookup tables overdue for .*connection refused",
    "DISK_WRITE_ERRORS, no block stored for .*Input/output error",
    "DISK_STALL, no block stored for .*the disk is too slow",
    "NATS_OUTAGE, no block published to NATS for .*Connection refused"
  })
  void aLongOutageIsReportedWithItsCause(Kind kind, String reason, @TempDir Path directory)
      throws Exception {
    long firstSlot = ScriptedChain.FIRST_SLOT + 10;
    var faults = new FaultSchedule(List.of(new Fault(kind, firstSlot, firstSlot + 80)));
    var node = new Scenario.Node(Scenario.SEGMENTED_LEDGER, faults);
    List<String> trace =
        Simulation.run(1, new Scenario(2, List.of(node), Scenario.NatsLimits.NONE), directory);
    assertLinesMatch(
        List.of(".*not ready: " + reason),
        trace.stream().filter(line -> line.contains("not ready: ")).toList());
  }

  @Test
  void theSameSeedProducesTheSameTrace(@TempDir Path firstDirectory, @TempDir Path secondDirectory)
      throws Exception {
    assertEquals(Simulation.run(9, firstDirectory), Simulation.run(9, secondDirectory));
  }
}
