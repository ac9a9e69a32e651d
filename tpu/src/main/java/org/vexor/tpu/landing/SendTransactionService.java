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
/// Agave's service of this name. Execution results come only from the RPC node.
///
/// It has no threads and fetches neither slots, schedules nor contacts: its owner supplies them and
/// calls [#doWork] and [#poll]. [Landing] is a standalone owner. Thread-safe, except that each of
/// those two methods must be called by one thread at a time.
public final class SendTransactionService implements AutoCloseable {
  /// The number of transactions that are retried at a time. Further ones are sent once.
  public static final int MAX_POOL_SIZE = 65_536;

  private final Cluster cluster;
  private final TransactionSender sender;
  private final LeaderTracker tracker;
  private final TpuClient client;
  private final RecentBlocks blocks = new RecentBlocks();
  private final StatusCache statuses;
  private final TransactionPool pool;
  private final StatusPoller poller;
  private final int maxPoolSize;
  private final LongAdder poolOverflows = new LongAdder();
  private long advancedSlot = -1;
  private volatile LeaderPlan plan =
      new LeaderPlan(Optional.empty(), List.of(), List.of(), List.of());

  /// What the owner knows about the cluster. All parts must be thread-safe.
  ///
  /// @param rpc a node that executes transactions; remains the owner's to close
  /// @param leaders the leader of a slot; must not block
  /// @param clockNs the monotonic time of `clock`
  /// @param receivesBlocks whether the owner calls [SendTransactionService#onBlock]
  public record Cluster(
      ClusterRpc rpc,
      SlotClock clock,
      LongFunction<Optional<Pubkey>> leaders,
      LeaderContacts contacts,
      LongSupplier clockNs,
      boolean receivesBlocks) {}

  /// Starts the transport to the leaders.
  @FunctionalInterface
  public interface SenderFactory {
    TransactionSender start(SenderOptions options, LeaderSource leaders, SendListener listener);

    /// QUIC over `paths`, which the caller closes after the service.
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

  public SendTransactionService(
      Cluster cluster, SenderFactory senders, LandingRules rules, HistoryListener listener) {
    this(cluster, senders, rules, listener, MAX_POOL_SIZE);
  }

  SendTransactionService(
      Cluster cluster,
      SenderFactory senders,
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
    sender =
        senders.start(
            SenderOptions.DEFAULT
                .withPending(
                    2 * maxPoolSize) // half of the capacity is for transactions that are sent
                // only once
                .withGiveUpAfter(
                    TransactionPool.MAX_NONCE_AGE.plusHours(
                        1)) // longer than the pool's timeouts, so that the pool ends transactions
                // first
                .withAnyCertificate(_ -> !rules.strictKeys()),
            TpuClient.leaders(tracker, clockNs),
            history);
    client = new TpuClient(sender, tracker, history, clockNs);
    statuses =
        new StatusCache(
            cluster.rpc(), blocks, clockNs, () -> cluster.clock().slotNs(clockNs.getAsLong()));
    pool = new TransactionPool(sender, history, blocks, rules, cluster.receivesBlocks());
    poller = new StatusPoller(cluster.rpc(), statuses, pool, clockNs.getAsLong());
  }

  /// Updates the plan, connects to upcoming leaders and ends retries. Does not block; call it
  /// several times per slot.
  public void doWork() {
    LeaderPlan next = client.doWork();
    plan = next;
    if (next.estimate().isPresent() && next.estimate().get().latest() != advancedSlot) {
      advancedSlot = next.estimate().get().latest();
      pool.advance(next.estimate().get(), cluster.clockNs().getAsLong());
    }
  }

  /// Queries the RPC node about the transactions in the pool. Blocks; call it once per slot.
  ///
  /// @throws RpcException if a request fails; the next call repeats it
  public void poll() throws RpcException {
    poller.poll(cluster.clockNs().getAsLong());
  }

  /// Sends a transaction, and retries it if the pool has capacity. A duplicate of a pending one is
  /// sent once more.
  ///
  /// @param request its last valid slot applies only while no RPC node responds, because skipped
  ///   slots extend the life of a blockhash
  public Submission submit(SendRequest request) {
    long nowNs = cluster.clockNs().getAsLong();
    Signature signature = request.signature();
    Optional<SlotEstimate> now = cluster.clock().estimate(nowNs);
    if (now.isEmpty() || request.lastValidSlot() < now.get().earliest()) {
      Submission refusal = now.isEmpty() ? Submission.NO_TARGET : Submission.STALE;
      boolean _ = history().refused(signature, refusal.name());
      return refusal;
    }
    var unlimited =
        new SendRequest(
            signature,
            request.transaction(),
            SendRequest.NO_LIMIT,
            request.priority(),
            request.targets(),
            request.retries());
    history()
        .forgetIfEnded(
            signature); // an ENDED transaction has an unknown outcome, so it is sent again
    // Requests without retries are tracked only for their history, and must not displace others.
    int capacity = request.retries() == 0 ? maxPoolSize / 2 : maxPoolSize;
    if (pool.size() >= capacity && !pool.contains(signature)) {
      return sendOnce(unlimited);
    }
    Submission submission = client.submit(unlimited);
    if (submission == Submission.ACCEPTED) {
      pool.add(request, now.get(), nowNs);
    } else if (submission == Submission.DUPLICATE) {
      pool.resubmitted(signature, now.get().slot(), nowNs);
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

  /// Reports the blockhash of a slot. Retries of transactions that use it then end on time.
  public void onBlockhash(long slot, Hash blockhash) {
    blocks.addBlockhash(blockhash, slot);
  }

  /// Reports a verified finalized block. Transactions in the slots between it and its parent are
  /// resent, without waiting for the RPC node.
  public void onFinalized(long slot, long parentSlot) {
    blocks.finalized(slot, parentSlot);
    if (parentSlot + 1 < slot) {
      pool.dropSkipped();
    }
  }

  /// The RPC node's statuses of at most 256 transactions, at most a slot old. May block.
  public ClusterRpc.Statuses statuses(List<Signature> signatures, boolean searchHistory)
      throws RpcException {
    return statuses.get(signatures, searchHistory);
  }

  /// A status that was fetched in the last seconds. Does not block.
  public Optional<SignatureStatus> cachedStatus(Signature signature) {
    return statuses.peek(signature);
  }

  /// The leaders that a transaction would be sent to now.
  public LeaderPlan plan() {
    return plan;
  }

  public TransactionHistory history() {
    return client.history();
  }

  /// The number of transactions that have neither ended nor reached [LandingRules#commitment].
  public int open() {
    return pool.unconfirmedCount(cluster.clockNs().getAsLong());
  }

  /// The number of transactions that were sent only once because the pool was full.
  public long poolOverflows() {
    return poolOverflows.sum();
  }

  /// Unlike [#plan], reflects what was learned since the last [#doWork].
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
