package org.vexor.tpu.landing;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.tpu.client.TpuClient;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.LeaderTracker;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.LeaderSource;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendListener;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.Submission;
import org.vexor.tpu.send.TransactionSender;

/// Sends transactions to the leaders and retries each until it is finalized or has expired, like
/// Agave's `SendTransactionService`. Execution results come only from the RPC node.
///
/// The service has no threads, and does not fetch slots, leader schedules or leader addresses. Its
/// owner supplies them, and calls [#doWork] and [#poll]; [Landing] is such an owner. Thread-safe,
/// except that each of those two methods must be called by one thread at a time.
public final class SendTransactionService implements AutoCloseable {
  /// The maximum number of transactions in the retry pool. While the pool is full, new transactions
  /// are sent only once.
  public static final int MAX_POOL_SIZE = 65_536;

  private final Cluster cluster;
  private final TransactionSender sender;
  private final LeaderTracker tracker;
  private final TpuClient client;
  private final RecentBlocks recentBlocks = new RecentBlocks();
  private final StatusCache statusCache;
  private final TransactionPool pool;
  private final StatusPoller statusPoller;
  private final int maxPoolSize;
  private final LongAdder poolOverflows = new LongAdder();

  /// The upper bound of the slot estimate when the pool's deadlines were last checked.
  private long lastEstimatedSlot = -1;

  private volatile LeaderPlan plan =
      new LeaderPlan(Optional.empty(), List.of(), List.of(), List.of());

  /// The cluster state that the service's owner supplies. All components must be thread-safe.
  ///
  /// @param rpc the client of an RPC node that executes transactions; the owner closes it
  /// @param leaders returns the leader of a slot; must not block
  /// @param clockNs the monotonic time source used by `clock`
  /// @param receivesBlocks whether the owner calls [SendTransactionService#onBlock]
  public record Cluster(
      ClusterRpc rpc,
      SlotClock clock,
      LongFunction<Optional<Pubkey>> leaders,
      LeaderContacts contacts,
      LongSupplier clockNs,
      boolean receivesBlocks) {}

  /// Starts the [TransactionSender] that delivers transactions to the leaders.
  @FunctionalInterface
  public interface SenderFactory {
    TransactionSender start(SenderOptions options, LeaderSource leaders, SendListener listener);

    /// Returns a factory for a QUIC sender over `paths`. The caller closes `paths` after the
    /// service.
    static SenderFactory quic(LeaderPaths paths) {
      return (options, leaders, listener) ->
          QuicSender.start(
              paths,
              options,
              leaders,
              listener,
              paths.timer(),
              new SplittableRandom(),
              CacheObserver.NONE);
    }
  }

  /// Creates a service and starts its sender. The listener receives the history events of each
  /// transaction.
  public SendTransactionService(
      Cluster cluster, SenderFactory senderFactory, LandingRules rules, HistoryListener listener) {
    this(cluster, senderFactory, rules, listener, MAX_POOL_SIZE);
  }

  SendTransactionService(
      Cluster cluster,
      SenderFactory senderFactory,
      LandingRules rules,
      HistoryListener listener,
      int maxPoolSize) {
    this.cluster = cluster;
    this.maxPoolSize = maxPoolSize;
    LongSupplier clockNs = cluster.clockNs();
    tracker =
        new LeaderTracker(cluster.clock(), cluster.leaders(), cluster.contacts(), rules.fanOut());
    var history =
        new TransactionHistory(
            TransactionHistory.DEFAULT_STORIES,
            clockNs,
            () -> cluster.clock().estimate(clockNs.getAsLong()).map(SlotEstimate::slot).orElse(-1L),
            cluster.leaders(),
            listener);
    // The sender's capacity is twice the pool's, to leave space for transactions that are sent only
    // once. The sender's timeout is longer than the pool's timeouts, so that the pool decides when
    // a transaction ends.
    sender =
        senderFactory.start(
            SenderOptions.DEFAULT
                .withPending(2 * maxPoolSize)
                .withGiveUpAfter(TransactionPool.MAX_NONCE_AGE.plusHours(1))
                .withAnyCertificate(_ -> !rules.strictKeys()),
            TpuClient.leaders(tracker, clockNs),
            history);
    client = new TpuClient(sender, tracker, history, clockNs);
    statusCache =
        new StatusCache(
            cluster.rpc(),
            recentBlocks,
            clockNs,
            () -> cluster.clock().slotNs(clockNs.getAsLong()));
    pool = new TransactionPool(sender, history, recentBlocks, rules, cluster.receivesBlocks());
    statusPoller = new StatusPoller(cluster.rpc(), statusCache, pool, clockNs.getAsLong());
  }

  /// Updates the leader plan, connects to upcoming leaders, and stops retrying transactions that
  /// are past their last valid slot. Does not block; call it several times per slot.
  public void doWork() {
    LeaderPlan newPlan = client.doWork();
    plan = newPlan;
    if (newPlan.estimate().isPresent() && newPlan.estimate().get().latest() != lastEstimatedSlot) {
      lastEstimatedSlot = newPlan.estimate().get().latest();
      pool.applyDeadlines(newPlan.estimate().get(), cluster.clockNs().getAsLong());
    }
  }

  /// Queries the RPC node about the transactions in the pool. This method blocks; call it once per
  /// slot.
  ///
  /// @throws RpcException if a request fails; a later call repeats the request
  public void poll() throws RpcException {
    statusPoller.poll(cluster.clockNs().getAsLong());
  }

  /// Sends a transaction, and retries it if the pool has capacity. A duplicate of a pending
  /// transaction triggers one more send.
  ///
  /// @param request the transaction to send. It is refused if its `lastValidSlot` has already
  ///   passed. Once it is accepted, that slot ends its tracking only during an RPC outage, because
  ///   skipped slots can extend the lifetime of a blockhash.
  public Submission submit(SendRequest request) {
    long nowNs = cluster.clockNs().getAsLong();
    Signature signature = request.signature();
    Optional<SlotEstimate> estimate = cluster.clock().estimate(nowNs);
    if (estimate.isEmpty() || request.lastValidSlot() < estimate.get().earliest()) {
      Submission refusal = estimate.isEmpty() ? Submission.NO_TARGET : Submission.STALE;
      boolean _ = history().refused(signature, refusal.name());
      return refusal;
    }
    var requestWithoutSlotLimit =
        new SendRequest(
            signature,
            request.transaction(),
            SendRequest.NO_LIMIT,
            request.priority(),
            request.targets(),
            request.retries());
    // A transaction in stage ENDED has an unknown outcome, so it may be sent again.
    history().forgetIfEnded(signature);
    // Requests without retries are pooled only to record their outcome. They are pooled only while
    // the pool is less than half full, so that they cannot crowd out requests with retries.
    int capacity = request.retries() == 0 ? maxPoolSize / 2 : maxPoolSize;
    if (pool.size() >= capacity && !pool.contains(signature)) {
      return sendOnce(requestWithoutSlotLimit);
    }
    Submission submission = client.submit(requestWithoutSlotLimit);
    if (submission == Submission.ACCEPTED) {
      pool.add(request, estimate.get(), nowNs);
    } else if (submission == Submission.DUPLICATE) {
      pool.onResubmitted(signature, estimate.get().slot(), nowNs);
    }
    return submission;
  }

  private Submission sendOnce(SendRequest request) {
    if (request.retries() > 0) {
      poolOverflows.increment();
    }
    boolean isNew = history().accepted(request.signature());
    Submission submission = sender.submitOnce(request);
    if (isNew && submission != Submission.ACCEPTED) {
      history().rejected(request.signature(), submission.name());
    }
    return submission;
  }

  /// Reports a complete block that the owner received.
  ///
  /// @param signatures the first signature of each transaction
  public void onBlock(long slot, List<Signature> signatures) {
    pool.onBlock(slot, signatures, cluster.clockNs().getAsLong());
  }

  /// Reports the blockhash of a slot, from which the service calculates when to stop retrying the
  /// transactions that use it.
  public void onBlockhash(long slot, Hash blockhash) {
    recentBlocks.addBlockhash(blockhash, slot);
  }

  /// Reports a verified finalized block. The slots between it and its parent were skipped, so
  /// transactions that were seen in them are resent without waiting for the RPC node.
  public void onFinalized(long slot, long parentSlot) {
    recentBlocks.onFinalized(slot, parentSlot);
    if (parentSlot + 1 < slot) {
      pool.revertSkippedInclusions();
    }
  }

  /// Returns the RPC node's statuses of up to 256 transactions. A status that is not finalized is
  /// cached for less than one slot. May block.
  ///
  /// @param searchHistory whether a signature without a recent status is looked up in the RPC
  ///   node's transaction history
  public ClusterRpc.Statuses statuses(List<Signature> signatures, boolean searchHistory)
      throws RpcException {
    return statusCache.get(signatures, searchHistory);
  }

  /// Returns a cached status that is finalized or was fetched in the last three seconds. Does not
  /// block.
  public Optional<SignatureStatus> cachedStatus(Signature signature) {
    return statusCache.peek(signature);
  }

  /// Returns the selection of leaders that the last [#doWork] computed.
  public LeaderPlan plan() {
    return plan;
  }

  public TransactionHistory history() {
    return client.history();
  }

  /// Returns the number of pooled transactions that have not reached [LandingRules#commitment] yet.
  /// During an RPC outage, a transaction that was seen in a block is counted for only 15 s.
  public int open() {
    return pool.unconfirmedCount(cluster.clockNs().getAsLong());
  }

  /// The number of transactions that were sent only once because the pool was full.
  public long poolOverflows() {
    return poolOverflows.sum();
  }

  /// Computes the leader plan now. [#plan] instead returns the one computed by the last [#doWork].
  LeaderPlan currentPlan() {
    return tracker.plan(cluster.clockNs().getAsLong());
  }

  boolean isTracked(Signature signature) {
    return pool.contains(signature);
  }

  boolean isConnected() {
    return client.isConnected();
  }

  boolean expire(Signature signature) {
    pool.remove(signature);
    return client.expire(signature);
  }

  /// Ends all pending transactions and closes the connections.
  @Override
  public void close() {
    sender.close();
    pool.clear();
  }
}
