package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.sending.SendingService;
import org.vexor.serve.rpc.Commitment;
import org.vexor.serve.rpc.RpcNode;
import org.vexor.serve.rpc.RpcSource;
import org.vexor.serve.rpc.SubmitResult;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.LatestBlockhash;
import org.vexor.solana.rpc.RankMapRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcResponse;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.Submission;
import org.vexor.turbine.verify.SlotLeaders;

/// The [RpcSource] of the JSON-RPC proxy, backed by a running node and its upstream RPC node.
/// Execution results come only from the upstream node. The blocks that the local node receives are
/// used to report new slots sooner than the upstream node does. Thread-safe.
final class ProxySource implements RpcSource {
  /// The lifetime of a blockhash in slots: 150 blocks, plus 10% for skipped slots.
  private static final long BLOCKHASH_LIFETIME_SLOTS = 165;

  /// If the node completes no new block for this many slot durations, the current slot is fetched
  /// from the upstream node instead.
  private static final long BLOCK_TIMEOUT_SLOTS = 6;

  private final NodeContext node;
  private final SendingService sending;
  private final SendTransactionService transactions;
  private final Supplier<List<RpcNode>> nodes;
  private final ClusterRpc rpc;
  private final RankMapRpc rankMaps;

  /// The latest slot that the upstream node has reported, as its processed slot or as the context
  /// slot of a blockhash. A client may send this slot back as `minContextSlot`, so a processed slot
  /// that is served without an upstream request is never below it.
  private final AtomicLong reportedSlot = new AtomicLong(-1);

  private volatile ReceivedBlock newestBlock = new ReceivedBlock(-1, 0);

  private record ReceivedBlock(long slot, long receivedNs) {}

  ProxySource(NodeContext node, SendingService sending, Supplier<List<RpcNode>> nodes) {
    this.node = node;
    this.sending = sending;
    this.nodes = nodes;
    transactions = sending.transactions();
    // Do not wait when the upstream node limits the request rate; pass its error on to the client.
    rpc = new ClusterRpc(node.rpcClient().orElseThrow().withoutWaiting());
    rankMaps = new RankMapRpc(rpc.client());
  }

  private long nowNs() {
    return node.environment().nanoTime();
  }

  /// Records a block that the local node has completed.
  void onBlock(long slot) {
    // A leader can send a block long before its slot. Such a block must not set the current slot.
    boolean isPremature = slot > node.receiver().newestSlot();
    if (!isPremature && (slot > newestBlock.slot() || !hasRecentBlock())) {
      newestBlock = new ReceivedBlock(slot, nowNs());
    }
  }

  /// Whether the node has completed a block within the last [#BLOCK_TIMEOUT_SLOTS] slot durations.
  private boolean hasRecentBlock() {
    ReceivedBlock newest = newestBlock;
    long nowNs = nowNs();
    return newest.slot() >= 0
        && nowNs - newest.receivedNs() < BLOCK_TIMEOUT_SLOTS * sending.clock().slotNs(nowNs);
  }

  @Override
  public OptionalLong slot(Commitment commitment) throws IOException {
    return slot(commitment, 0);
  }

  @Override
  public OptionalLong slot(Commitment commitment, long minSlot) throws IOException {
    if (commitment == Commitment.PROCESSED) {
      long localSlot = Math.max(newestBlock.slot(), reportedSlot.get());
      return OptionalLong.of(
          hasRecentBlock() && localSlot >= minSlot
              ? localSlot
              : Math.max(newestBlock.slot(), recordProcessed(rpc.slot())));
    }
    try {
      return OptionalLong.of(rpc.slot(commitment.text()));
    } catch (RpcException e) {
      OptionalLong localFinalizedSlot = sending.finalizedSlot();
      if (commitment == Commitment.FINALIZED
          && localFinalizedSlot.isPresent()
          && hasRecentBlock()) {
        return localFinalizedSlot;
      }
      throw e;
    }
  }

  private long recordProcessed(long slot) {
    reportedSlot.set(slot);
    return slot;
  }

  @Override
  public OptionalLong blockHeight(Commitment commitment) throws IOException {
    return OptionalLong.of(rpc.blockHeight(commitment.text()));
  }

  @Override
  public Optional<LatestBlockhash> latestBlockhash(Commitment commitment) throws IOException {
    LatestBlockhash latest = rpc.latestBlockhash(commitment.text());
    transactions.onBlockhash(latest.slot(), latest.blockhash());
    reportedSlot.accumulateAndGet(latest.slot(), Math::max);
    return Optional.of(latest);
  }

  @Override
  public Optional<Boolean> isBlockhashValid(Hash blockhash) throws IOException {
    return Optional.of(rpc.isBlockhashValid(blockhash));
  }

  @Override
  public SubmitResult submit(Signature signature, byte[] transaction) {
    return submit(signature, transaction, OptionalInt.empty());
  }

  @Override
  public SubmitResult submit(Signature signature, byte[] transaction, OptionalInt retries) {
    Optional<SlotEstimate> slotEstimate = sending.clock().estimate(nowNs());
    if (slotEstimate.isEmpty()) {
      return new SubmitResult.Refused("the slot is not known yet");
    }
    Submission submission =
        transactions.submit(
            SendRequest.of(
                    signature, transaction, slotEstimate.get().latest() + BLOCKHASH_LIFETIME_SLOTS)
                .withRetries(retries.orElse(SendRequest.ANY)));
    return switch (submission) {
      case ACCEPTED, DUPLICATE -> new SubmitResult.Accepted();
      case NO_TARGET ->
          new SubmitResult.Refused("no leader is known: " + transactions.plan().troubles());
      default -> new SubmitResult.Refused(submission.name());
    };
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return transactions.cachedStatus(signature).map(ProxySource::toTransactionStatus);
  }

  @Override
  public Statuses statuses(List<Signature> signatures, boolean searchHistory) throws IOException {
    if (signatures.isEmpty()) {
      return RpcSource.super.statuses(signatures, searchHistory);
    }
    ClusterRpc.Statuses statuses = transactions.statuses(signatures, searchHistory);
    return new Statuses(
        statuses.slot(),
        statuses.each().stream()
            .map(status -> status.map(ProxySource::toTransactionStatus))
            .toList());
  }

  private static TransactionStatus toTransactionStatus(SignatureStatus status) {
    return new TransactionStatus(
        status.slot(),
        Commitment.of(status.commitment()).orElse(Commitment.PROCESSED),
        status.confirmations(),
        status.error());
  }

  @Override
  public Optional<JsonNode> call(String method, JsonNode params) throws IOException {
    return Optional.of(
        isRankMap(method)
            ? rankMaps.call(toArguments(params))
            : rpc.client().call(method, toArguments(params)));
  }

  @Override
  public Optional<RpcResponse> forward(String method, JsonNode params, JsonNode id)
      throws IOException {
    return isRankMap(method)
        ? RpcSource.super.forward(method, params, id)
        : Optional.of(rpc.client().forward(method, params, id));
  }

  private static boolean isRankMap(String method) {
    return method.equals(RankMapRpc.METHOD) || method.equals(RankMapRpc.LEGACY_METHOD);
  }

  private static Object[] toArguments(JsonNode params) {
    List<JsonNode> arguments = new ArrayList<>();
    params.forEach(arguments::add);
    return arguments.toArray();
  }

  @Override
  public List<Pubkey> leaders(long firstSlot, int count) {
    SlotLeaders schedule = node.leaders().orElseThrow();
    byte[] key = new byte[Pubkey.LENGTH];
    // Equal keys share one object to save memory, since an epoch has 432,000 slots.
    Map<Pubkey, Pubkey> internedKeys = new HashMap<>();
    List<Pubkey> leaders = new ArrayList<>();
    for (long slot = firstSlot; slot < firstSlot + count && schedule.leader(slot, key); slot++) {
      leaders.add(internedKeys.computeIfAbsent(Pubkey.of(key), leader -> leader));
    }
    return leaders;
  }

  @Override
  public List<RpcNode> nodes() {
    return nodes.get();
  }

  @Override
  public Optional<String> unhealthyReason() {
    return sending.problem();
  }

  @Override
  public Pubkey identity() {
    return node.identity().publicKey();
  }

  @Override
  public Optional<Hash> genesisHash() throws IOException {
    return Optional.of(rpc.genesisHash());
  }

  @Override
  public Epochs epochs() {
    return node.epochs().orElseThrow().epochs();
  }
}
