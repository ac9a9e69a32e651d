package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the deterministic simulation of a node and its stream consumers.
/// `-Dvexor.seeds=FIRST-LAST,…` selects other seeds than the default ones.
final class SimulationTest {
  static LongStream seeds() {
    return Stream.of(System.getProperty("vexor.seeds", "1-16,208,639,817").split(",", -1))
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

  @Test
  void aDeadForkInAnOutageDoesNotHideOlderBlocks(@TempDir Path directory) throws Exception {
    // The faults of seed 917 produce the situation that the test's name describes.
    Simulation.run(917, directory);
  }

  @Test
  void theSameSeedProducesTheSameTrace(@TempDir Path firstDirectory, @TempDir Path secondDirectory)
      throws Exception {
    assertEquals(Simulation.run(3, firstDirectory), Simulation.run(3, secondDirectory));
  }
}
