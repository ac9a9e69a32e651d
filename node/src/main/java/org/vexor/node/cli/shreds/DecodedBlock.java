package org.vexor.node.cli.shreds;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.vexor.node.json.BlockJson;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.block.BlockSummary;

/// A reassembled block, with the result of verifying the leader's signatures on its shreds.
///
/// @param leader the key that the signatures were verified with; empty if they were not verified
/// @param badSignatures the number of shreds dropped for an invalid signature
/// @param stored present if the block is from a ledger, which stores recovered shreds like received
///   ones
public record DecodedBlock(
    BlockSummary block, Optional<Pubkey> leader, int badSignatures, Optional<Stored> stored) {
  /// When a ledger stored the first and the last shred of a slot.
  public record Stored(String firstTime, String lastTime) {}

  /// The reason under which reports count shreds with an invalid leader signature.
  static final String BAD_SIGNATURE = "bad_signature";

  /// Returns the block in the JSON format of `vexor run --events`, plus the number of shreds with
  /// an invalid signature, if there are any.
  public ObjectNode toJson() {
    ObjectNode json = BlockJson.of(block, leader);
    if (badSignatures > 0) {
      json.withObject("rejected").put(BAD_SIGNATURE, badSignatures);
    }
    stored.ifPresent(
        times ->
            json.put("first_shred_time", times.firstTime())
                .put("last_shred_time", times.lastTime())
                .remove(List.of("recovered", "duplicates")));
    return json;
  }

  /// The counts of dropped shreds, by reason.
  SortedMap<String, Integer> rejected() {
    var rejected = new TreeMap<String, Integer>();
    block.rejected().forEach((outcome, count) -> rejected.put(lowerCaseName(outcome), count));
    if (badSignatures > 0) {
      rejected.put(BAD_SIGNATURE, badSignatures);
    }
    return rejected;
  }

  /// Returns the name of an enum constant in lower case, as it appears in reports.
  static String lowerCaseName(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /// Formats counts as `reason count, reason count`. Returns `none` if the map is empty.
  static String formatCounts(Map<String, Integer> counts) {
    if (counts.isEmpty()) {
      return "none";
    }
    var text = new StringBuilder();
    counts.forEach(
        (reason, count) ->
            text.append(text.isEmpty() ? "" : ", ").append(reason).append(' ').append(count));
    return text.toString();
  }
}
