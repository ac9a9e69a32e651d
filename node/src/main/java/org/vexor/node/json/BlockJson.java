package org.vexor.node.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.turbine.block.BatchSummary;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.SetSummary;

/// Converts a block to JSON, for `vexor shreds decode` and `vexor run`. Hashes and keys are base58,
/// SHA-256 digests of the content are hex, and unknown values are null. The `live_` fields exclude
/// entries that the leader discarded by changing the block's parent.
public final class BlockJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private BlockJson() {}

  /// Converts a block.
  ///
  /// @param leader the public key against which the shred signatures were verified, if they were
  public static ObjectNode of(BlockSummary block, Optional<Pubkey> leader) {
    ObjectNode json = NODES.objectNode();
    json.put("slot", block.slot());
    json.put("shred_version", block.shredVersion());
    json.put("complete", block.complete());
    json.put("shreds", block.shreds());
    putText(json, "leader", leader);
    ArrayNode fecSets = json.putArray("fec_sets");
    block.fecSets().forEach(fecSet -> fecSets.add(fecSetJson(fecSet)));
    json.put("chained", block.chained());
    if (block.parentSlot().isPresent()) {
      json.put("parent_slot", block.parentSlot().getAsLong());
    } else {
      json.putNull("parent_slot");
    }
    putText(json, "block_id", block.blockId());
    putText(json, "parent_block_id", block.parentBlockId());
    json.put("last_in_slot", block.lastInSlot());
    ArrayNode batches = json.putArray("batches");
    block.batches().forEach(batch -> batches.add(batchJson(batch)));
    json.set("components", ComponentJson.of(block.content().components()));
    putContent(json, block.content());
    json.put("recovered", block.recovered());
    json.put("duplicates", block.duplicates());
    ObjectNode rejected = json.putObject("rejected");
    block
        .rejected()
        .forEach((reason, count) -> rejected.put(reason.name().toLowerCase(Locale.ROOT), count));
    return json;
  }

  private static ObjectNode fecSetJson(SetSummary fecSet) {
    ObjectNode json = NODES.objectNode();
    json.put("fec_set_index", fecSet.fecSetIndex());
    json.put("merkle_root", fecSet.merkleRoot().toString());
    putText(json, "chained_root", fecSet.chainedRoot());
    json.put("data", fecSet.data());
    json.put("code", fecSet.code());
    json.put("resigned", fecSet.resigned());
    if (fecSet.discarded()) {
      json.put("discarded", true);
    }
    return json;
  }

  private static ObjectNode batchJson(BatchSummary batch) {
    ObjectNode json = NODES.objectNode();
    json.put("last_index", batch.lastIndex());
    json.put("bytes", batch.bytes());
    json.put("consumed", batch.consumed());
    json.put("entries", batch.entries());
    json.put("txs", batch.transactions());
    if (batch.refusal() != EntryRefusal.NONE) {
      json.put("refused", batch.refusal().name().toLowerCase(Locale.ROOT));
    }
    return json;
  }

  private static void putContent(ObjectNode json, BlockSummary.Content content) {
    json.put("entries", content.entries());
    json.put("ticks", content.ticks());
    json.put("transactions", content.transactions());
    json.put("live_entries", content.liveEntries());
    json.put("live_transactions", content.liveTransactions());
    if (content.transactionSignaturesValid().isPresent()) {
      json.put("tx_signatures_valid", content.transactionSignaturesValid().getAsInt());
    } else {
      json.putNull("tx_signatures_valid");
    }
    json.put("sum_num_hashes", content.sumNumHashes());
    putText(json, "first_entry_hash", content.firstEntryHash());
    putText(json, "last_entry_hash", content.lastEntryHash());
    putText(json, "first_signature", content.firstSignatures().stream().findFirst());
    putText(json, "last_signature", content.lastSignature());
    ArrayNode firstSignatures = json.putArray("first_signatures");
    content.firstSignatures().forEach(signature -> firstSignatures.add(signature.toString()));
    json.put("poh", content.poh().name().toLowerCase(Locale.ROOT));
    putText(
        json,
        "sha256_of_first_signatures",
        content.digests().map(digests -> hex(digests.firstSignatures())));
    putText(json, "entries_sha256", content.digests().map(digests -> hex(digests.entries())));
    putText(
        json, "live_entries_sha256", content.digests().map(digests -> hex(digests.liveEntries())));
    putText(
        json, "transactions_sha256", content.digests().map(digests -> hex(digests.transactions())));
  }

  private static void putText(ObjectNode json, String name, Optional<?> value) {
    json.put(name, value.map(Object::toString).orElse(null));
  }

  private static String hex(Hash hash) {
    return HexFormat.of().formatHex(hash.bytes());
  }
}
