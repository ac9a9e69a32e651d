package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.vexor.base.text.UserFile;
import org.vexor.solana.Pubkey;
import org.vexor.solana.json.JsonInput;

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

  /// The number of leaders whose entries are held compactly; more than any cluster has.
  private static final int MAX_LEADERS = 32_768;

  private LeaderScheduleJson() {}

  /// Reads a schedule file; see [#parse].
  public static LeaderSchedule read(Path file, long firstSlot, int slots) throws IOException {
    return read(file, OptionalLong.of(firstSlot), slots);
  }

  /// Reads a file without knowing its epoch. Absolute slots start the schedule at the lowest one,
  /// and slot indexes at slot 0.
  public static LeaderSchedule read(Path file, int slots) throws IOException {
    return read(file, OptionalLong.empty(), slots);
  }

  private static LeaderSchedule read(Path file, OptionalLong firstSlot, int slots)
      throws IOException {
    try (Reader text = UserFile.CLUSTER_DATA.open(file)) {
      return read(text, firstSlot, slots);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("leader schedule " + file + ": " + e.getMessage(), e);
    }
  }

  private static LeaderSchedule read(Reader text, OptionalLong firstSlot, int slots)
      throws IOException {
    var entries = new Entries();
    JsonNode json =
        JsonInput.parse(
            text, _ -> true, (array, entry) -> array.equals(ENTRIES) && entries.add(entry));
    return parse(json, entries, firstSlot.orElseGet(entries::lowestSlot), slots);
  }

  /// The valid entries of a file, which take a fraction of the memory of their JSON trees.
  private static final class Entries {
    private final Map<String, Pubkey> keys = new HashMap<>();
    private final List<Pubkey> leaders = new ArrayList<>();
    private long[] slots = {};

    /// Adds an entry, or returns false to leave it in the tree.
    boolean add(JsonNode entry) {
      long slot = slotOf(entry.path("slot"));
      if (slot < 0 || keys.size() == MAX_LEADERS) {
        return false;
      }
      if (leaders.size() == slots.length) {
        slots = Arrays.copyOf(slots, 2 * slots.length + 1);
      }
      slots[leaders.size()] = slot;
      leaders.add(keys.computeIfAbsent(entry.path("leader").asText(), LeaderScheduleJson::key));
      return true;
    }

    long lowestSlot() {
      return Arrays.stream(slots, 0, leaders.size()).min().orElse(0);
    }
  }

  /// Parses the schedule of the epoch with `slots` slots that starts at `firstSlot`.
  ///
  /// @throws IllegalArgumentException for invalid JSON, another format, an invalid key, a slot
  ///   outside the epoch or two leaders for one slot
  public static LeaderSchedule parse(byte[] json, long firstSlot, int slots) {
    try {
      return read(new StringReader(UserFile.decode(json)), OptionalLong.of(firstSlot), slots);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Like [#parse(byte[], long, int)], for parsed JSON.
  public static LeaderSchedule parse(JsonNode json, long firstSlot, int slots) {
    return parse(json, new Entries(), firstSlot, slots);
  }

  private static LeaderSchedule parse(JsonNode json, Entries entries, long firstSlot, int slots) {
    JsonNode root = JsonInput.result(json);
    var builder = new LeaderSchedule.Builder(firstSlot, slots);
    if (root.has(ENTRIES)) {
      for (int i = 0; i < entries.leaders.size(); i++) {
        JsonNode slot = LongNode.valueOf(entries.slots[i]);
        assign(builder, slot, firstSlot, slots, entries.leaders.get(i));
      }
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

  /// Returns a negative number if `slot` is invalid.
  private static long slotOf(JsonNode slot) {
    boolean isNumber =
        slot.isTextual() // some providers quote numbers
            ? slot.textValue().matches("[0-9]{1,18}")
            : slot.isIntegralNumber() && slot.canConvertToLong();
    return isNumber ? slot.asLong() : -1;
  }

  private static void assign(
      LeaderSchedule.Builder builder, JsonNode slot, long first, int slots, Pubkey leader) {
    long number = slotOf(slot);
    long index = number < 0 ? -1 : number - first;
    if (index < 0 || index >= slots) {
      throw new IllegalArgumentException(
          "slot "
              + slot
              + " of "
              + leader
              + " is not an integer from "
              + first
              + " to "
              + (first + slots - 1));
    }
    if (!builder.assign((int) index, leader)) {
      throw new IllegalArgumentException(
          "slot " + slot + " is assigned to both " + leader + " and another leader");
    }
  }
}
