package org.vexor.bench.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the tables that `bench/all` generates from `bench/results.jsonl`.
final class GeneratedTablesTest {
  private static final Path ROOT = Path.of("..");
  private static final String MANUAL = "docs/benchmarks.md";
  private static final String README = "README.md";

  @TempDir Path copy;

  @Test
  void committedTablesMatchTheResults() throws Exception {
    assertExit(0, ROOT, "--check");
  }

  @Test
  void reportsTheRangeAndFailedRuns() throws Exception {
    generate(mainnet(0.4), record("mainnet", "aaaa", "\"failed\": \"timeout\""), mainnet(0.2));

    assertContains(MANUAL, "`run mainnet`, 3 runs. **1 of 3 runs failed.**");
    assertContains(MANUAL, "| CPU, cores | 0.30 [0.20..0.40] |");
    assertContains(README, "| 0.3 cores **1 of 3 runs failed.**");
  }

  @Test
  void omitsRowsOfZerosAndEqualRanges() throws Exception {
    String samples = "\"samples\": [[\"x\", \"V\", 7], [\"x\", \"V\", 7], [\"lost\", \"V\", 0]]";
    generate(record("fec-set", "aaaa", samples));

    assertContains(MANUAL, "|---|---|\n| x | 7 |\n\n");
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 0.37 | Vexor", "2, 3, 0.63 | tie", "6, 10, 2.00 | nginx"})
  void summaryNamesTheBetterProgram(int first, int second, String result) throws Exception {
    String samples =
        """
        "samples": [["ROW", "Vexor", %s], ["ROW", "Vexor", %s], ["ROW", "nginx", 3], ["ROW", "nginx", 5]]\
        """
            .formatted(first, second)
            .replace("ROW", "Response of 66 B: CPU µs");
    generate(record("rpc-cost", "aaaa", samples));

    assertContains(MANUAL, "| Forwarding an RPC call, CPU time | nginx | " + result + " |");
  }

  @Test
  void overlappingRangesAreATieAndSmallRatiosStayVisible() throws Exception {
    String samples =
        """
        "samples": [["x", "V", 1], ["x", "V", 3], ["x", "C", 2], ["y", "V", 1], ["y", "C", 200]]\
        """;
    generate(record("fec-set", "aaaa", samples));

    assertContains(MANUAL, "| x | 2 [1..3] | 2 | tie |\n| y | 1 | 200 | 0.005 |");
  }

  @Test
  void reportsAnInterruptedBenchmark() throws Exception {
    generate(mainnet(0.4));

    assertContains(MANUAL, "**2 of 3 runs not done yet.**");
    assertContains(README, "**2 of 3 runs not done yet.**");
  }

  @Test
  void reportsTheHighestStealTimeAboveTwoPercent() throws Exception {
    generate(
        mainnet(0.4),
        mainnet(0.4).replace("\"steal_percent\": 2", "\"steal_percent\": 12.3"),
        mainnet(0.4));

    assertContains(MANUAL, "3 runs. The hypervisor took up to 12 % of the CPU time.");
  }

  @Test
  void namesOnlyCommitsThatDifferFromTheMostCommon() throws Exception {
    String samples = "\"samples\": [[\"x\", \"Vexor\", 1]]";
    generate(record("fec-set", "aaaa", samples), mainnet(0.4), record("streams", "bbbb", samples));

    assertContains(MANUAL, "results are from commit `aaaa`");
    assertContains(MANUAL, "`run streams`, commit `bbbb`");
    assertFalse(Files.readString(copy.resolve(MANUAL)).contains(", commit `aaaa`"));
  }

  @Test
  void keepsTablesWithoutResults() throws Exception {
    generate(mainnet(0.4));

    String before = Files.readString(ROOT.resolve(MANUAL));
    assertContains(MANUAL, before.substring(before.indexOf("<!-- bench/all: tvu -->")));
    for (String line : Files.readAllLines(ROOT.resolve(README))) {
      if (!line.endsWith("`bench/all mainnet` |")) {
        assertContains(README, line);
      }
    }
  }

  private static String mainnet(double cores) {
    return record(
        "mainnet",
        "aaaa",
        """
        "samples": [["CPU, cores", "Vexor", %s], ["Latency, p50 ms", "Vexor", 1], \
        ["Latency, p99.9 ms", "Vexor", 3], \
        ["Latency without the machine's stalls, p99.9 ms", "Vexor", 2]]\
        """
            .formatted(cores));
  }

  private static String record(String name, String commit, String outcome) {
    return """
    {"benchmark": "%s", "commit": "%s", "machine": "m", "runs": 3, "steal_percent": 2, "command": "run %s", %s}\
    """
        .formatted(name, commit, name, outcome);
  }

  /// Also asserts that `--check` fails before the tables are generated, and passes afterwards.
  private void generate(String... records) throws IOException, InterruptedException {
    for (String file :
        List.of(
            "bench/all", "bench/suite.py", "bench/table.py", "bench/chart.py", MANUAL, README)) {
      Files.createDirectories(copy.resolve(file).getParent());
      Files.copy(ROOT.resolve(file), copy.resolve(file));
    }
    Files.write(copy.resolve("bench/results.jsonl"), List.of(records));
    assertExit(1, copy, "--check");
    assertExit(0, copy, "--tables");
    assertExit(0, copy, "--check");
  }

  private void assertContains(String page, String text) throws IOException {
    assertTrue(Files.readString(copy.resolve(page)).contains(text), page + " lacks " + text);
  }

  private void assertExit(int expected, Path root, String option)
      throws IOException, InterruptedException {
    Path log = copy.resolve("log");
    Process process;
    try {
      process =
          new ProcessBuilder("python3", root.resolve("bench/all").toString(), option)
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
    } catch (IOException e) {
      process = abort("needs python3: " + e.getMessage());
    }
    try {
      assertTrue(process.waitFor(1, TimeUnit.MINUTES), "bench/all did not exit");
      assertEquals(expected, process.exitValue(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
  }
}
