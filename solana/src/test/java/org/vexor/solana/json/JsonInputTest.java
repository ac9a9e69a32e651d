package org.vexor.solana.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.LeaderScheduleJson;

/// Tests that JSON files are read with bounded memory.
final class JsonInputTest {
  private static final JsonMapper MAPPER = new JsonMapper();

  @Property(tries = 50)
  void readsWhatJacksonReads(@ForAll Map<String, List<Long>> numbers, @ForAll double fraction)
      throws IOException {
    String text = MAPPER.writeValueAsString(List.of(numbers, fraction, true, "a"));
    assertEquals(MAPPER.readTree(text), JsonInput.parse(text));
  }

  @FuzzTest(maxDuration = "10s")
  void rejectsOrAgreesWithJackson(byte[] bytes) throws IOException {
    String text = new String(bytes, StandardCharsets.UTF_8);
    try {
      JsonNode tree = JsonInput.parse(text);
      assertEquals(MAPPER.readTree(text), tree);
    } catch (IllegalArgumentException e) {
      assertTrue(String.valueOf(e.getMessage()).contains("not JSON"), e::toString);
    }
  }

  @Test
  void leavesOutUnwantedMembersAndConsumedElements() throws IOException {
    List<JsonNode> consumed = new ArrayList<>();
    JsonNode tree =
        JsonInput.parse(
            new StringReader("{\"a\":[{\"x\":1,\"y\":[2]}],\"b\":[{\"x\":null,\"y\":3}]}"),
            "x"::equals,
            (array, element) -> array.equals("b") && consumed.add(element));
    assertEquals("{\"a\":[{\"x\":1}],\"b\":[]}", tree.toString());
    assertEquals("[{\"x\":null}]", consumed.toString());
  }

  /// As a tree, this schedule would exceed the limit of a small heap.
  @Test
  void readsScheduleEntriesOneAtATime(@TempDir Path directory) throws IOException {
    int slots = 150_000;
    String leader = ",\"leader\":\"" + Pubkey.ZERO + "\"}";
    Path file =
        Files.writeString(
            directory.resolve("schedule"),
            IntStream.range(0, slots)
                .mapToObj(index -> "{\"slot\":" + (1_000_000 - index) + leader)
                .collect(Collectors.joining(",", "{\"leaderScheduleEntries\":[", "]}")));
    var schedule = LeaderScheduleJson.read(file, slots);
    assertEquals(1_000_001 - slots, schedule.firstSlot());
    assertEquals(Optional.of(Pubkey.ZERO), schedule.leader(1_000_000));

    var fromBytes = LeaderScheduleJson.parse(Files.readAllBytes(file), schedule.firstSlot(), slots);
    assertEquals(Optional.of(Pubkey.ZERO), fromBytes.leader(1_000_000));
  }
}
