package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.vexor.serve.stream.nats.Broker;
import org.vexor.solana.Signature;

/// A NATS consumer as the manual of release 0.2.0 describes it. It collects the batches of a slot,
/// and applies `voided` and `replaced` to them. Such consumers must keep working.
final class ReleasedNatsConsumer {
  private static final JsonMapper JSON = new JsonMapper();

  private ReleasedNatsConsumer() {}

  /// Reads a stream from its beginning, and asserts that the consumer holds exactly the finalized
  /// block at each `final` status.
  static void check(Collection<Broker.Message> stream, ScriptedChain chain) throws IOException {
    Map<Long, String> replacements = new HashMap<>();
    Map<Long, NavigableMap<Integer, List<Signature>>> batchesBySlot = new HashMap<>();
    Map<Long, Integer> firstValidShreds = new HashMap<>();
    for (Broker.Message message : stream) {
      Map<String, String> headers = message.headers();
      if (message.subject().equals("vexor.entries")) {
        long slot = Long.parseLong(headers.getOrDefault("Vexor-Slot", ""));
        if (Objects.equals(replacements.get(slot), headers.get("Vexor-Block"))) {
          batchesBySlot
              .computeIfAbsent(slot, _ -> new TreeMap<>())
              .computeIfAbsent(
                  Integer.valueOf(headers.getOrDefault("Vexor-Shreds", "").split("-", -1)[0]),
                  _ -> new ArrayList<>())
              .addAll(ReceivedData.signatures(message.data()));
        }
        continue;
      }
      JsonNode status = JSON.readTree(message.data());
      long slot = status.path("slot").asLong();
      var batches = batchesBySlot.computeIfAbsent(slot, _ -> new TreeMap<>());
      switch (status.path("status").asText()) {
        case "replaced" -> {
          replacements.put(slot, status.path("block_id").asText());
          batches.clear();
          firstValidShreds.remove(slot);
        }
        case "voided" -> firstValidShreds.put(slot, status.path("before_shred").asInt());
        case "final" ->
            assertEquals(
                Objects.requireNonNull(chain.blocks.get(slot)).transactions(),
                batches.tailMap(firstValidShreds.getOrDefault(slot, 0)).values().stream()
                    .flatMap(List::stream)
                    .toList(),
                () -> "released NATS consumer: wrong transactions in slot " + slot);
        default -> {}
      }
    }
  }
}
