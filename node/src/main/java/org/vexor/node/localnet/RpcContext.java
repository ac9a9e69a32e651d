package org.vexor.node.localnet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.vexor.localnet.chain.ChainView;
import org.vexor.localnet.chain.RecentBlocks;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.RpcOutcome;
import org.vexor.serve.rpc.RpcParams;
import org.vexor.serve.version.BuildInfo;
import org.vexor.solana.Hash;

/// The slot at which a localnet answers a JSON-RPC call.
record RpcContext(ChainView chain, long slot) {
  /// This program's version, which a localnet reports in place of Agave's.
  static final String VERSION = BuildInfo.CURRENT.version();

  /// The highest slot with this commitment.
  static RpcContext at(ChainView chain, Commitment commitment) {
    return new RpcContext(
        chain,
        switch (commitment) {
          case PROCESSED -> chain.blocks().latest().slot();
          case CONFIRMED -> chain.confirmedSlot();
          case FINALIZED -> chain.rootedSlot();
        });
  }

  /// The context for the `commitment` and `minContextSlot` in the options at `index`, which is the
  /// method's last parameter and its only optional one. The default commitment is finalized.
  static RpcContext of(ChainView chain, RpcParams params, int index) throws RpcParams.Invalid {
    params.requireCount(index, index + 1);
    return at(chain, params.commitment(index, Commitment.FINALIZED))
        .requireMinSlot(params.options(index));
  }

  /// Returns this context, or throws if it is before the `minContextSlot` in `options`.
  RpcContext requireMinSlot(JsonNode options) throws RpcParams.Invalid {
    if (slot
        < RpcParams.optionalUnsigned(options.path("minContextSlot"), "minContextSlot").orElse(0)) {
      throw new RpcParams.Invalid(
          new RpcOutcome.Failure(
              RpcOutcome.MIN_CONTEXT_SLOT_NOT_REACHED,
              "Minimum context slot has not been reached",
              Optional.of(JsonNodeFactory.instance.objectNode().put("contextSlot", slot))));
    }
    return this;
  }

  RecentBlocks.Block block() {
    return chain.blocks().at(slot);
  }

  boolean isBlockhashValid(Hash blockhash) {
    return chain
        .blocks()
        .withBlockhash(blockhash)
        .filter(block -> block.slot() <= slot)
        .isPresent();
  }

  ObjectNode latestBlockhash() {
    RecentBlocks.Block block = block();
    return JsonNodeFactory.instance
        .objectNode()
        .put("blockhash", block.blockhash().toString())
        .put("lastValidBlockHeight", block.height() + RecentBlocks.BLOCKHASH_LIFE);
  }

  /// Returns a result with this `context` and the given `value`.
  ObjectNode wrap(JsonNode value) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.putObject("context").put("slot", slot).put("apiVersion", VERSION);
    return result.set("value", value);
  }
}
