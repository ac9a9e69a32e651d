package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.LatestBlockhash;

/// An [RpcSource] for a cluster whose current slot is 40 and whose finalized slot is 8. Tests set
/// its transaction statuses and other results through its fields.
final class FakeSource implements RpcSource {
  static final Hash BLOCKHASH = Hash.of(new byte[Hash.LENGTH]);
  static final Pubkey IDENTITY = Pubkey.fromBase58("9QzsJf7LPLj8GkXbYT3LFDKqsj2hHG7TA3xinJHu8epQ");

  /// The first slot after the known leader schedule, which covers two epochs.
  static final long SCHEDULE_END_SLOT = 2 * 432_000;

  final Map<Signature, TransactionStatus> statusBySignature = new ConcurrentHashMap<>();
  final Map<Signature, byte[]> submitted = new ConcurrentHashMap<>();
  volatile SubmitResult submitResult = new SubmitResult.Accepted();
  volatile Optional<String> unhealthyReason = Optional.empty();

  /// The result of every [#call]; a missing node to simulate a source without an upstream node.
  volatile JsonNode upstreamResult = MissingNode.getInstance();

  @Override
  public OptionalLong slot(Commitment commitment) {
    return OptionalLong.of(commitment == Commitment.FINALIZED ? 8 : 40);
  }

  @Override
  public OptionalLong blockHeight(Commitment commitment) {
    return OptionalLong.of(39);
  }

  @Override
  public Optional<LatestBlockhash> latestBlockhash(Commitment commitment) {
    return Optional.of(new LatestBlockhash(BLOCKHASH, 189, 40));
  }

  @Override
  public Optional<Boolean> isBlockhashValid(Hash blockhash) {
    return Optional.of(blockhash.equals(BLOCKHASH));
  }

  @Override
  public SubmitResult submit(Signature signature, byte[] transaction) {
    submitted.put(signature, transaction);
    return submitResult;
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return Optional.ofNullable(statusBySignature.get(signature));
  }

  @Override
  public Optional<JsonNode> call(String method, JsonNode params) {
    return Optional.of(upstreamResult).filter(json -> !json.isMissingNode());
  }

  @Override
  public List<Pubkey> leaders(long firstSlot, int count) {
    return Collections.nCopies(Math.clamp(SCHEDULE_END_SLOT - firstSlot, 0, count), IDENTITY);
  }

  @Override
  public List<RpcNode> nodes() {
    return List.of();
  }

  @Override
  public Optional<String> unhealthyReason() {
    return unhealthyReason;
  }

  @Override
  public Pubkey identity() {
    return IDENTITY;
  }

  @Override
  public Optional<Hash> genesisHash() {
    return Optional.of(BLOCKHASH);
  }

  @Override
  public Epochs epochs() {
    return Epochs.PUBLIC_CLUSTERS;
  }
}
