package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.localnet.chain.ChainView;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.entry.BlsAggregate;

/// The JSON-RPC methods (of Agave 4.5) that are specific to clusters with Alpenglow consensus.
final class AlpenglowMethods {
  /// The flag in the first byte of a BLS signature that marks the point at infinity, which is the
  /// aggregate of zero signatures.
  private static final int INFINITY_FLAG = 0x40;

  /// Unlike its other methods, Agave's rank map method rejects unknown options.
  private static final Set<String> RANK_MAP_OPTIONS = Set.of("identity", "minContextSlot");

  private AlpenglowMethods() {}

  /// Returns the result of `getVatActiveSetRankMap`: the validators of an epoch, with their ranks,
  /// BLS keys and stakes. A validator's rank is its 0-based position in the validator set. The
  /// result's `value` is null if the requested slot is not in the epoch of `validatorSet`.
  static JsonNode rankMap(RankMap validatorSet, ChainView chain, RpcParams params)
      throws RpcParams.Invalid {
    params.requireCount(1, 2);
    long slot = RpcParams.unsigned(params.at(0), "the slot");
    JsonNode options = params.options(1);
    for (Map.Entry<String, JsonNode> option : options.properties()) {
      if (!RANK_MAP_OPTIONS.contains(option.getKey())) {
        throw new RpcParams.Invalid("Invalid params: unknown option " + option.getKey());
      }
    }
    Optional<Pubkey> identity = Base58Params.optionalPubkey(options.path("identity"));
    RpcContext context = RpcContext.at(chain, Commitment.FINALIZED).requireMinSlot(options);
    if (Epochs.PUBLIC_CLUSTERS.epoch(slot) != validatorSet.epoch()) {
      return context.wrap(JsonNodeFactory.instance.nullNode());
    }
    ObjectNode value = JsonNodeFactory.instance.objectNode();
    value.put("epoch", validatorSet.epoch()).put("totalStake", validatorSet.totalStake());
    ArrayNode validators = value.putArray("validators");
    for (int rank = 0; rank < validatorSet.validators().size(); rank++) {
      RankedValidator each = validatorSet.validators().get(rank);
      if (!identity.orElse(each.identity()).equals(each.identity())) {
        continue;
      }
      validators
          .addObject()
          .put("rank", rank)
          .put("votePubkey", each.voteAccount().toString())
          .put("nodePubkey", each.identity().toString())
          .put("blsPubkeyCompressed", each.key().toString())
          .put("stake", each.stake());
    }
    return context.wrap(value);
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
