package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.LatestBlockhash;
import org.vexor.solana.rpc.RpcResponse;

/// What the RPC tells. Any thread; may block for the time of one question to another node, whose
/// failure is an [IOException]. Empty means: not known here.
public interface RpcSource {
  /// The highest slot with a block of this commitment.
  OptionalLong slot(Commitment commitment) throws IOException;

  /// Like [#slot(Commitment)], but a source whose own slot is below `wanted` asks upstream.
  default OptionalLong slot(Commitment commitment, long wanted) throws IOException {
    return slot(commitment);
  }

  /// How many blocks lie below that one.
  OptionalLong blockHeight(Commitment commitment) throws IOException;

  /// A blockhash to sign with.
  Optional<LatestBlockhash> latestBlockhash(Commitment commitment) throws IOException;

  /// Whether transactions with this blockhash can still land.
  Optional<Boolean> isBlockhashValid(Hash blockhash) throws IOException;

  /// Takes a transaction whose form was checked.
  Submitted submit(Signature signature, byte[] transaction) throws IOException;

  /// The same, for callers who send again by themselves.
  ///
  /// @param retries how often at most it is sent again; empty for as long as it may land
  default Submitted submit(Signature signature, byte[] transaction, OptionalInt retries)
      throws IOException {
    return submit(signature, transaction);
  }

  /// The status of a transaction as far as it is known without an upstream request.
  Optional<SeenTransaction> seen(Signature signature);

  /// The statuses of transactions, in the order of the request.
  ///
  /// @param slot the processed slot of the node that reported them
  record Statuses(long slot, List<Optional<SeenTransaction>> each) {}

  /// The current statuses of at most 256 transactions.
  ///
  /// @param searchHistory whether to look beyond the recent status cache
  default Statuses statuses(List<Signature> signatures, boolean searchHistory) throws IOException {
    long slot = slot(Commitment.PROCESSED).orElse(0);
    return new Statuses(slot, signatures.stream().map(this::seen).toList());
  }

  /// Subscribes to what somebody else tells.
  ///
  /// @param method as `accountSubscribe`
  /// @param told the `method` and the `result` of each notification; must not block
  /// @return what ends it; empty when there is nobody to ask
  /// @throws IOException with the reason when it is refused
  default Optional<Runnable> subscribe(
      String method, JsonNode params, BiConsumer<String, JsonNode> told) throws IOException {
    return Optional.empty();
  }

  /// What somebody else answers to a method that this node does not know.
  ///
  /// @param params as they came
  /// @return empty when there is nobody to ask
  default Optional<JsonNode> elsewhere(String method, JsonNode params) throws IOException {
    return Optional.empty();
  }

  /// Like [#elsewhere], for a response that is passed on unchanged and may be of any size.
  ///
  /// @param id the client's, which a streamed response must carry
  default Optional<RpcResponse> forward(String method, JsonNode params, JsonNode id)
      throws IOException {
    return elsewhere(method, params).map(RpcResponse.Result::new);
  }

  /// Who leads from a slot on; shorter where the schedule ends.
  List<Pubkey> leaders(long firstSlot, int count) throws IOException;

  /// The cluster's nodes, this one included.
  List<RpcNode> nodes() throws IOException;

  /// Why this node should not be asked.
  Optional<String> trouble();

  /// Who this node is.
  Pubkey identity();

  /// The cluster's genesis.
  Optional<Hash> genesis() throws IOException;

  /// How the cluster's slots make epochs.
  Epochs epochs() throws IOException;

  /// Called once, with the subscribers that the source notifies from its own threads.
  void attach(Subscribers subscribers);
}
