package org.vexor.node.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Entries;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.GenesisCertificate;
import org.vexor.solana.entry.BlockComponent.GivenUp;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.Refused;
import org.vexor.solana.entry.BlockComponent.Unknown;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.BlsAggregate;
import org.vexor.solana.entry.FinalCertificate;

/// Converts the components of a block to JSON: its entry batches, and its markers such as the
/// header and the footer. Signatures and bitmaps are hex.
final class ComponentJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private ComponentJson() {}

  static ArrayNode of(List<BlockComponent> components) {
    ArrayNode json = NODES.arrayNode();
    components.forEach(component -> json.add(of(component)));
    return json;
  }

  private static ObjectNode of(BlockComponent component) {
    return switch (component) {
      case Entries(int entries, int transactions) ->
          NODES.objectNode().put("entries", entries).put("transactions", transactions);
      case Header(long slot, Hash blockId) -> putParent(marker("header"), slot, blockId);
      case UpdateParent(long slot, Hash blockId) ->
          putParent(marker("update_parent"), slot, blockId);
      case Footer footer -> footer(footer);
      case GenesisCertificate(long slot, Hash blockId, BlsAggregate votes) ->
          marker("genesis_certificate")
              .put("slot", slot)
              .put("block_id", blockId.toString())
              .setAll(aggregate(votes));
      case GivenUp() -> marker("given_up");
      case Unknown(int kind, int bytes) -> marker("unknown").put("kind", kind).put("bytes", bytes);
      case Refused(var reason) ->
          NODES.objectNode().put("refused", reason.name().toLowerCase(Locale.ROOT));
    };
  }

  private static ObjectNode marker(String name) {
    return NODES.objectNode().put("marker", name);
  }

  private static ObjectNode putParent(ObjectNode json, long slot, Hash blockId) {
    return json.put("parent_slot", slot).put("parent_block_id", blockId.toString());
  }

  private static ObjectNode footer(Footer footer) {
    ObjectNode json =
        marker("footer")
            .put("bank_hash", footer.bankHash().toString())
            .put("time_nanos", footer.producerTimeNs())
            .put("user_agent", footer.agent());
    setOrNull(json, "final", footer.finality(), ComponentJson::finality);
    setOrNull(
        json,
        "skip_reward",
        footer.skipReward(),
        reward -> aggregate(reward.votes()).put("slot", reward.slot()));
    setOrNull(
        json,
        "notar_reward",
        footer.notarReward(),
        reward ->
            aggregate(reward.votes())
                .put("slot", reward.slot())
                .put("block_id", reward.blockId().toString()));
    return json;
  }

  private static ObjectNode finality(FinalCertificate certificate) {
    ObjectNode json =
        NODES
            .objectNode()
            .put("slot", certificate.slot())
            .put("block_id", certificate.blockId().toString())
            .put("fast", certificate.isFast());
    json.set("final", aggregate(certificate.finalized()));
    setOrNull(json, "notar", certificate.notarized(), ComponentJson::aggregate);
    return json;
  }

  private static ObjectNode aggregate(BlsAggregate votes) {
    return NODES
        .objectNode()
        .put("signature", votes.signature().toString())
        .put("bitmap", votes.bitmap().toString());
  }

  private static <T> void setOrNull(
      ObjectNode json, String name, Optional<T> value, Function<T, ObjectNode> toJson) {
    json.set(name, value.map(toJson).orElse(null));
  }
}
