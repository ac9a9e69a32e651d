package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.LatestBlockhash;
import org.vexor.solana.rpc.RpcResponse;

/// Supplies the data for the JSON-RPC methods, from this node or from an upstream RPC node.
/// Thread-safe. A method may block while it queries the upstream node, and throws [IOException] if
/// the query fails. Unless a method says otherwise, an empty result means that the value is
/// unknown.
public interface RpcSource {
  /// The highest slot with a block of this commitment.
  OptionalLong slot(Commitment commitment) throws IOException;

  /// Like [#slot(Commitment)], but a source that has an upstream node queries it if the locally
  /// known slot is below `minSlot`.
  default OptionalLong slot(Commitment commitment, long minSlot) throws IOException {
    return slot(commitment);
  }

  /// The block height at this commitment.
  OptionalLong blockHeight(Commitment commitment) throws IOException;

  /// The blockhash of the newest block with this commitment.
  Optional<LatestBlockhash> latestBlockhash(Commitment commitment) throws IOException;

  /// Whether transactions with this blockhash can still land.
  Optional<Boolean> isBlockhashValid(Hash blockhash) throws IOException;

  /// Submits a transaction for sending. The caller has already sanitized the transaction.
  SubmitResult submit(Signature signature, byte[] transaction) throws IOException;

  /// Submits a transaction with the retry limit from the client's `maxRetries` option. The default
  /// implementation ignores the limit.
  ///
  /// @param retries the maximum number of retries; empty to retry until the transaction expires
  default SubmitResult submit(Signature signature, byte[] transaction, OptionalInt retries)
      throws IOException {
    return submit(signature, transaction);
  }

  /// Returns the last known status of a transaction, without making an upstream request.
  Optional<TransactionStatus> cachedStatus(Signature signature);

  /// The statuses of several transactions.
  ///
  /// @param slot the processed slot of the node that reported the statuses
  /// @param statuses one status per signature, in the order of the request; empty for an unknown
  ///   transaction
  record Statuses(long slot, List<Optional<TransactionStatus>> statuses) {}

  /// Returns the current statuses of the transactions. Pass at most 256 signatures.
  ///
  /// @param searchHistory whether to search the transaction history too, and not only the cache of
  ///   recent statuses
  default Statuses statuses(List<Signature> signatures, boolean searchHistory) throws IOException {
    long slot = slot(Commitment.PROCESSED).orElse(0);
    return new Statuses(slot, signatures.stream().map(this::cachedStatus).toList());
  }

  /// Calls a JSON-RPC method of the upstream node or of the source itself.
  ///
  /// @param params the method's positional parameters
  /// @return the method's result; empty if the source cannot call this method
  default Optional<JsonNode> call(String method, JsonNode params) throws IOException {
    return Optional.empty();
  }

  /// Like [#call], for a response that is passed on to the client unchanged and may be of any size.
  ///
  /// @param id the ID of the client's request, which a streamed response must carry
  default Optional<RpcResponse> forward(String method, JsonNode params, JsonNode id)
      throws IOException {
    return call(method, params).map(RpcResponse.Result::new);
  }

  /// The leaders of `count` consecutive slots from `firstSlot` on. The list is shorter if the known
  /// leader schedule ends earlier.
  List<Pubkey> leaders(long firstSlot, int count) throws IOException;

  /// The cluster's nodes, this one included.
  List<RpcNode> nodes() throws IOException;

  /// Why the node is unhealthy; empty if it is healthy.
  Optional<String> unhealthyReason();

  /// This node's identity.
  Pubkey identity();

  /// The cluster's genesis hash.
  Optional<Hash> genesisHash() throws IOException;

  /// The cluster's epoch schedule.
  Epochs epochs() throws IOException;
}
