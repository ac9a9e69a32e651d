package org.vexor.node.cli.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.entry.BlsAggregate;

/// The JSON-RPC methods (of Agave 4.5) that are specific to clusters with Alpenglow consensus.
final class AlpenglowMethods {
  /// The flag in the first byte of a BLS signature that marks the point at infinity, which is the
  /// aggregate of zero signatures.
  private static final int INFINITY_FLAG = 0x40;

  private AlpenglowMethods() {}

  /// Returns the result of `getVatActiveSetRankMap`: the validators of an epoch, with their ranks,
  /// BLS keys and stakes. A validator's rank is its 0-based position in the validator set. The
  /// result's `value` is null if the requested slot is not in the epoch of `validatorSet`.
  ///
  /// @param requestedSlot the slot parameter of the request
  /// @param contextSlot the slot to report in the `context` of the result
  static JsonNode rankMap(RankMap validatorSet, JsonNode requestedSlot, long contextSlot) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.putObject("context").put("slot", contextSlot);
    if (Epochs.PUBLIC_CLUSTERS.epoch(Math.max(0, requestedSlot.asLong())) != validatorSet.epoch()) {
      return result.putNull("value");
    }
    ObjectNode value = result.putObject("value");
    value.put("epoch", validatorSet.epoch()).put("totalStake", validatorSet.totalStake());
    ArrayNode validators = value.putArray("validators");
    for (RankedValidator each : validatorSet.validators()) {
      validators
          .addObject()
          .put("rank", validators.size() - 1)
          .put("votePubkey", each.voteAccount().toString())
          .put("nodePubkey", each.identity().toString())
          .put("blsPubkeyCompressed", each.key().toString())
          .put("stake", each.stake());
    }
    return result;
  }

  /// Returns the result of `getAgGenesisCert`: a certificate for the genesis block with an empty
  /// set of signers.
  static JsonNode genesisCertificate(Hash genesisHash) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    ObjectNode block = result.putObject("block").put("slot", 0);
    addUnsignedBytes(block.putArray("blockId"), genesisHash.bytes());
    byte[] signature = new byte[BlsAggregate.UNCOMPRESSED_BYTES];
    signature[0] = INFINITY_FLAG;
    ObjectNode aggregate = result.putObject("signature");
    addUnsignedBytes(aggregate.putArray("signature"), signature);
    aggregate.putArray("bitmap");
    return result;
  }

  private static void addUnsignedBytes(ArrayNode array, byte[] bytes) {
    for (byte each : bytes) {
      array.add(each & 0xff);
    }
  }
}
