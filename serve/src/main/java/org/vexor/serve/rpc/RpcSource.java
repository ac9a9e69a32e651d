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

/// The data behind the JSON-RPC methods. Thread-safe. A method may block for one upstream request,
/// whose failure is an [IOException]. An empty result means that the value is unknown.
public interface RpcSource {
  /// The highest slot with a block of this commitment.
  OptionalLong slot(Commitment commitment) throws IOException;

  /// Like [#slot(Commitment)], but a source whose own slot is below `wanted` asks upstream.
  default OptionalLong slot(Commitment commitment, long wanted) throws IOException {
    return slot(commitment);
  }

  /// The block height at this commitment.
  OptionalLong blockHeight(Commitment commitment) throws IOException;

  /// The blockhash of the newest block with this commitment.
  Optional<LatestBlockhash> latestBlockhash(Commitment commitment) throws IOException;

  /// Whether transactions with this blockhash can still land.
  Optional<Boolean> isBlockhashValid(Hash blockhash) throws IOException;

  /// Submits a transaction that has been sanitized.
  Submitted submit(Signature signature, byte[] transaction) throws IOException;

  /// Submits a transaction with `maxRetries`.
  ///
  /// @param retries the maximum number of retries; empty to retry until it expires
  default Submitted submit(Signature signature, byte[] transaction, OptionalInt retries)
      throws IOException {
    return submit(signature, transaction);
  }

  /// The status of a transaction as far as it is known without an upstream request.
  Optional<TransactionStatus> cachedStatus(Signature signature);

  /// The statuses of transactions, in the order of the request.
  ///
  /// @param slot the processed slot of the node that reported them
  record Statuses(long slot, List<Optional<TransactionStatus>> each) {}

  /// The current statuses of at most 256 transactions.
  ///
  /// @param searchHistory whether to look beyond the recent status cache
  default Statuses statuses(List<Signature> signatures, boolean searchHistory) throws IOException {
    long slot = slot(Commitment.PROCESSED).orElse(0);
    return new Statuses(slot, signatures.stream().map(this::cachedStatus).toList());
  }

  /// Relays a subscription to the upstream node.
  ///
  /// @param method such as `accountSubscribe`
  /// @param listener receives the `method` and `result` of each notification; must not block
  /// @return cancels the subscription; empty if there is no upstream node
  /// @throws IOException if it is refused
  default Optional<Runnable> subscribe(
      String method, JsonNode params, BiConsumer<String, JsonNode> listener) throws IOException {
    return Optional.empty();
  }

  /// Calls a method that the server does not implement itself.
  ///
  /// @param params as the client sent them
  /// @return its result; empty if the source does not have the method either
  default Optional<JsonNode> call(String method, JsonNode params) throws IOException {
    return Optional.empty();
  }

  /// Like [#call], for a response that is passed on unchanged and may be of any size.
  ///
  /// @param id the client's, which a streamed response must carry
  default Optional<RpcResponse> forward(String method, JsonNode params, JsonNode id)
      throws IOException {
    return call(method, params).map(RpcResponse.Result::new);
  }

  /// The leaders of consecutive slots; fewer than `count` where the known schedule ends.
  List<Pubkey> leaders(long firstSlot, int count) throws IOException;

  /// The cluster's nodes, this one included.
  List<RpcNode> nodes() throws IOException;

  /// Why the node is unhealthy; empty if it is healthy.
  Optional<String> unhealthyReason();

  /// This node's identity.
  Pubkey identity();

  /// The cluster's genesis hash.
  Optional<Hash> genesis() throws IOException;

  /// The cluster's epoch schedule.
  Epochs epochs() throws IOException;

  /// Called once, with the subscribers that the source notifies from its own threads.
  void attach(Subscribers subscribers);
}
