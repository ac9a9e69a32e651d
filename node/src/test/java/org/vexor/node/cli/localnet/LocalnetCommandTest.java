package org.vexor.node.cli.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.vexor.node.cli.CliRun;
import org.vexor.testkit.EffectOf;

/// Tests the output and the option checks of `vexor localnet`.
final class LocalnetCommandTest {
  @Test
  @EffectOf({"localnet --json", "localnet --loss", "localnet --seconds"})
  void jsonHasALinePerSlotAndCountersThatReconcile() throws Exception {
    CliRun run =
        CliRun.of("localnet", "--seconds=4", "--slot-ms=800", "--tps=50", "--loss=0.1", "--json");
    assertEquals(0, run.exitCode(), run.out() + run.err());
    List<String> lines = run.out().lines().toList();
    var mapper = new ObjectMapper();
    JsonNode summary = mapper.readTree(lines.getLast());
    assertEquals("summary", summary.path("event").asText());
    assertTrue(summary.path("good").asBoolean(), run.out());
    JsonNode shreds = summary.path("shreds");
    assertEquals(0, shreds.path("unexplained").asLong());
    assertTrue(shreds.path("lost_by_injection").asLong() > 0, run.out());
    assertEquals("start", mapper.readTree(lines.getFirst()).path("event").asText());
    assertTrue(lines.stream().anyMatch(line -> line.contains("\"event\":\"discovered\"")));
    // A slot that has a "slot" event can later get a "skipped" event, if the cluster votes to skip
    // it. It then does not count as produced.
    Set<Long> producedSlots = new HashSet<>();
    for (String line : lines) {
      JsonNode event = mapper.readTree(line);
      switch (event.path("event").asText()) {
        case "slot" -> producedSlots.add(event.path("slot").asLong());
        case "skipped" -> producedSlots.remove(event.path("slot").asLong());
        default -> {}
      }
    }
    assertEquals(summary.path("slots").asLong(), producedSlots.size(), run.out());
  }

  @Test
  @EffectOf("localnet --nodes")
  void textReportsDiscoveryAndASummary() {
    CliRun run = CliRun.of("localnet", "--seconds=2", "--slot-ms=500", "--nodes=2", "--tps=10");
    assertEquals(0, run.exitCode(), run.out() + run.err());
    assertTrue(run.out().contains("slots skipped, shred counters reconcile"), run.out());
    assertTrue(run.out().contains("gossip: each of 2 nodes knows the other 1 after"), run.out());
    assertTrue(run.out().contains("all found on every node"), run.out());
  }

  @Test
  void invalidValuesGiveOneErrorLine() {
    for (String[] invalidOption :
        new String[][] {
          {"--nodes", "1"},
          {"--nodes", "51"},
          {"--seconds", "0"},
          {"--tps", "-1"},
          {"--loss", "1.5"},
          {"--loss", "NaN"},
          {"--slot-ms", "10"},
          {"--consensus", "paxos"},
          {"--cut-off", "6"},
          {"--cut-off", "one"},
          {"--fork", "2@5-15"}
        }) {
      CliRun run = CliRun.of("localnet", invalidOption[0], invalidOption[1]);
      assertEquals(2, run.exitCode(), run.out());
      assertEquals(1, run.errLines().size(), run.err());
      assertTrue(run.err().contains(invalidOption[0]), run.err());
    }
  }
}
