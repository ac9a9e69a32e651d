package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the leader and the times in the events of a running node.
final class BlockEventsTest {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBlockHasItsTimesAndTheLeaderThatItWasVerifiedWith(
      boolean isVerified, @TempDir Path directory) throws Exception {
    Path file = directory.resolve("events.jsonl");
    String leader = TowerBlocks.LEADER.publicKey().toString();
    Instant start = Instant.now();
    try (var node =
        RunningNode.start(
            isVerified ? "--leader=" + leader : "--allow-unverified-shreds", "--events=" + file)) {
      node.receive(TowerBlocks.valid(100));
      node.await(() -> Files.readString(file).contains("last_shred_time"));
    }
    List<JsonNode> events =
        new ObjectMapper()
            .readerFor(JsonNode.class)
            .<JsonNode>readValues(Files.readString(file))
            .readAll();
    assertTrue(events.stream().allMatch(event -> event.has("time")), events::toString);
    assertEquals("backend", events.getFirst().path("event").asText());
    JsonNode block = events.get(1);
    assertEquals(isVerified ? leader : "null", block.path("leader").asText());
    assertEquals("0", block.path("repaired").asText());
    List<Instant> times =
        List.of(
            start,
            Instant.parse(block.path("first_shred_time").asText()),
            Instant.parse(block.path("last_shred_time").asText()),
            Instant.parse(block.path("time").asText()),
            Instant.now());
    assertEquals(times.stream().sorted().toList(), times);
  }
}
