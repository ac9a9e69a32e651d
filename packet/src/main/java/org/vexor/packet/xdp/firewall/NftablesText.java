package org.vexor.packet.xdp.firewall;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Set;
import java.util.StringJoiner;

/// Reduces a JSON expression of nftables to its words, which resemble those of `nft list`, such as
/// `udp dport 9004 drop`.
final class NftablesText {
  /// The property names that only give structure.
  private static final Set<String> SILENT_NAMES =
      Set.of("match payload protocol field key name result flags target set concat".split(" "));

  private NftablesText() {}

  static String of(JsonNode expression) {
    var words = new StringJoiner(" ");
    add(words, expression);
    return words.toString();
  }

  private static void add(StringJoiner words, JsonNode node) {
    if (node.has("op") && node.has("left")) {
      add(words, node.path("left"));
      if (!node.path("op").asText().matches("==|in")) {
        add(words, node.path("op"));
      }
      add(words, node.path("right"));
    } else if (node.isObject()) {
      node.forEachEntry(
          (name, value) -> {
            if (!SILENT_NAMES.contains(name)) {
              words.add(name);
            }
            add(words, value);
          });
    } else if (node.isArray()) {
      node.forEach(each -> add(words, each));
    } else if (node.isValueNode() && !node.isNull()) {
      words.add(node.asText().replaceAll("\\s+", " "));
    }
  }
}
