package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.internal.JsonInput;

/// Parses a leader schedule in the formats of Solana's tools:
///
/// - RPC getLeaderSchedule, with or without its envelope: `{"<pubkey>": [index in epoch, ...],
///   ...}`
/// - `solana leader-schedule --output json`: `{"epoch": ..., "leaderScheduleEntries": [{"slot":
///   absolute, "leader": "<pubkey>"}, ...]}`
///
/// Slots that are not listed have no leader.
public final class LeaderScheduleJson {
  private static final String ENTRIES = "leaderScheduleEntries";

  private LeaderScheduleJson() {}

  /// Reads a schedule file; see [#parse].
  public static LeaderSchedule read(Path file, long firstSlot, int slots) throws IOException {
    return read(file, _ -> firstSlot, slots);
  }

  /// Reads a file without knowing its epoch. Absolute slots start the schedule at the lowest one,
  /// and slot indexes at slot 0.
  public static LeaderSchedule read(Path file, int slots) throws IOException {
    return read(file, LeaderScheduleJson::lowestSlot, slots);
  }

  private static LeaderSchedule read(Path file, ToLongFunction<JsonNode> firstSlot, int slots)
      throws IOException {
    try {
      JsonNode json = JsonInput.parse(UserFile.CLUSTER_DATA.read(file));
      return parse(json, firstSlot.applyAsLong(json), slots);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("leader schedule " + file + ": " + e.getMessage(), e);
    }
  }

  private static long lowestSlot(JsonNode json) {
    return JsonInput.result(json)
        .path(ENTRIES)
        .valueStream()
        .mapToLong(entry -> entry.path("slot").asLong(-1))
        .filter(slot -> slot >= 0)
        .min()
        .orElse(0);
  }

  /// Parses the schedule of the epoch with `slots` slots that starts at `firstSlot`.
  ///
  /// @throws IllegalArgumentException for invalid JSON, another format, an invalid key, a slot
  ///   outside the epoch or two leaders for one slot
  public static LeaderSchedule parse(byte[] json, long firstSlot, int slots) {
    return parse(JsonInput.parse(UserFile.decode(json)), firstSlot, slots);
  }

  /// Like [#parse(byte[], long, int)], for parsed JSON.
  public static LeaderSchedule parse(JsonNode json, long firstSlot, int slots) {
    JsonNode root = JsonInput.result(json);
    var builder = new LeaderSchedule.Builder(firstSlot, slots);
    if (root.has(ENTRIES)) {
      for (JsonNode entry : root.path(ENTRIES)) {
        assign(builder, entry.path("slot"), firstSlot, slots, key(entry.path("leader").asText()));
      }
      return builder.build();
    }
    if (!root.isObject() || root.isEmpty()) {
      throw new IllegalArgumentException(
          "not a leader schedule: expected {\"<pubkey>\": [indexes]} or {\""
              + ENTRIES
              + "\": [...]}");
    }
    for (Map.Entry<String, JsonNode> leader : root.properties()) {
      Pubkey key = key(leader.getKey());
      if (!leader.getValue().isArray()) {
        throw new IllegalArgumentException("the slots of " + key + " are not an array");
      }
      for (JsonNode index : leader.getValue()) {
        assign(builder, index, 0, slots, key);
      }
    }
    return builder.build();
  }

  private static Pubkey key(String text) {
    return Pubkey.fromBase58(text);
  }

  private static void assign(
      LeaderSchedule.Builder builder, JsonNode slot, long first, int slots, Pubkey leader) {
    long index = slot.canConvertToLong() && slot.isIntegralNumber() ? slot.longValue() - first : -1;
    if (slot.isTextual()
        && slot.textValue().matches("[0-9]{1,18}")) { // some providers quote numbers
      index = Long.parseLong(slot.textValue()) - first;
    }
    if (index < 0 || index >= slots) {
      throw new IllegalArgumentException(
          "slot " + slot + " of " + leader + " is not in " + first + " to " + (first + slots - 1));
    }
    if (!builder.assign((int) index, leader)) {
      throw new IllegalArgumentException(
          "slot " + slot + " is assigned to both " + leader + " and another leader");
    }
  }
}
