package org.vexor.tpu.landing;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.vexor.base.Shutdown;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.SignatureStatus;
import org.vexor.solana.rpc.SlotFeed;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.LeaderProblem;
import org.vexor.tpu.leader.LeaderScheduleCache;
import org.vexor.tpu.leader.RpcFollower;
import org.vexor.tpu.leader.ScheduleRefresher;
import org.vexor.tpu.leader.ScheduleSource;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.Submission;

/// Sends transactions to the leaders and retries them until they land (are included in a block) or
/// expire. It runs a [SendTransactionService], and supplies it with cluster state from an RPC node
/// and, optionally, a [ClusterFeed]. It uses the daemon threads `submitter`, `submitter-rpc` and
/// `tpu-client`. Thread-safe.
public final class TransactionSubmitter implements AutoCloseable {
  /// The slot subscription is opened after this delay, or with the first transaction if that comes
  /// earlier, so that opening it does not slow down startup.
  private static final long SUBSCRIBE_DELAY_NS = 2_000_000_000L;

  /// The size above which `landedEarlier` drops the signatures that the history has evicted. It is
  /// twice the history's capacity, so that each scan removes at least half of the entries.
  private static final int MAX_LANDED_EARLIER = 2 * TransactionHistory.DEFAULT_CAPACITY;

  private final Optional<ClusterFeed> feed;
  private final SlotClock slotClock = new SlotClock(SlotClock.DEFAULT_SLOT_NS);
  private final LeaderScheduleCache scheduleCache;
  private final ScheduleRefresher scheduleRefresher;
  private final RpcClient rpcClient;
  private final PortLoops loops;
  private final LeaderPaths paths;
  private final boolean strictKeys;
  private final SendTransactionService service;
  private final SendDriver driver;
  private final long createdNs = System.nanoTime();
  private final Thread sendThread = newDaemonThread("landing", this::sendLoop);
  private final Thread rpcThread = newDaemonThread("landing-rpc", this::pollLoop);
  private final Set<Signature> landedEarlier = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile Optional<SlotFeed> slotFeed = Optional.empty();
  private volatile boolean closed;

  /// Fetches the epoch schedule and opens the network paths to the leaders. Call [#start] next.
  ///
  /// @param clusterFeed an optional source of blocks and of leader addresses from gossip. Its
  ///   addresses take precedence over the RPC node's. This object starts and closes the feed.
  /// @param openPaths opens the network paths on the given event loops; this object closes the
  ///   paths
  /// @param listener receives the history events of each transaction
  /// @param problemListener receives a message when a problem begins and when it is resolved
  /// @throws IOException if the RPC node does not respond
  public TransactionSubmitter(
      ClusterRpc clusterRpc,
      Optional<? extends ClusterFeed> clusterFeed,
      Function<PortLoops, LeaderPaths> openPaths,
      SendOptions sendOptions,
      HistoryListener listener,
      Consumer<String> problemListener)
      throws IOException {
    feed = clusterFeed.map(source -> source);
    strictKeys = sendOptions.strictKeys();
    Epochs epochs = clusterRpc.epochs();
    // Later requests fail instead of waiting when the RPC node rate limits them, so that the
    // polling thread is not blocked.
    ClusterRpc rpc = new ClusterRpc(clusterRpc.client().failFastOnRateLimit());
    rpcClient = rpc.client();
    scheduleCache = new LeaderScheduleCache(epochs);
    var rpcFollower = new RpcFollower(rpc, slotClock, epochs);
    scheduleRefresher = new ScheduleRefresher(scheduleCache, ScheduleSource.rpc(rpc, epochs));
    LeaderContacts gossip = feed.map(ClusterFeed::contacts).orElse(_ -> Optional.empty());
    loops = PortLoops.start("tpu-client", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
    try {
      paths = openPaths.apply(loops);
    } catch (RuntimeException e) {
      loops.close();
      throw e;
    }
    service =
        new SendTransactionService(
            new SendTransactionService.Cluster(
                rpc,
                slotClock,
                scheduleCache::leader,
                LeaderContacts.firstOf(List.of(gossip, rpcFollower)),
                System::nanoTime,
                clusterFeed.filter(ClusterFeed::receivesBlocks).isPresent()),
            SendTransactionService.SenderFactory.quic(paths),
            sendOptions,
            listener);
    driver =
        new SendDriver(
            service,
            slotClock,
            System::nanoTime,
            () -> feed.map(ClusterFeed::newestSlot).orElse(-1L),
            Optional.of(
                new SendDriver.Rpc(
                    rpcFollower,
                    gossip,
                    this::runPeriodicTask,
                    problem -> {
                      if (!closed) {
                        problemListener.accept(problem);
                      }
                    })));
  }

  private Thread newDaemonThread(String name, Runnable loop) {
    return Thread.ofPlatform()
        .name(name)
        .daemon()
        .uncaughtExceptionHandler((_, cause) -> fail(cause))
        .unstarted(loop);
  }

  private void fail(Throwable cause) {
    if (!closed) {
      closed = true;
      System.getLogger(TransactionSubmitter.class.getName())
          .log(System.Logger.Level.ERROR, "transaction sending has failed", cause);
      failure.complete(cause);
      service.close();
    }
  }

  /// Returns a stage that completes with the exception if the sending thread or the RPC thread
  /// dies. All pending transactions then end, and new ones are refused; [#close] must still be
  /// called.
  public CompletionStage<Throwable> failure() {
    return failure.minimalCompletionStage();
  }

  /// Enables a slot subscription over the RPC nodes' WebSockets, in the client's failover order. It
  /// reports a new slot up to one slot earlier than polling does. Call it before [#start].
  public void subscribeSlots() {
    slotFeed = Optional.of(new SlotFeed(rpcClient, driver::onSlot));
  }

  /// Like [#subscribeSlots()], with one fixed URL.
  ///
  /// @param webSocket a `ws` or `wss` URL
  public void subscribeSlots(URI webSocket) {
    slotFeed = Optional.of(new SlotFeed(webSocket, driver::onSlot));
  }

  /// The number of slot notifications received over the WebSocket.
  public long slotNotifications() {
    return slotFeed.map(SlotFeed::notificationCount).orElse(0L);
  }

  /// Starts the feed and the threads.
  ///
  /// @throws org.vexor.packet.PortException if the feed cannot bind a port
  public void start() {
    feed.ifPresent(source -> source.start(this::copyLeaderKey, driver));
    sendThread.start();
    rpcThread.start();
  }

  private boolean copyLeaderKey(long slot, byte[] keyBuffer) {
    Optional<Pubkey> leader = scheduleCache.leader(slot);
    leader.ifPresent(key -> key.copyTo(keyBuffer, 0));
    return leader.isPresent();
  }

  private void sendLoop() {
    while (!closed) {
      int _ = driver.doWork();
      driver.awaitWork();
    }
  }

  private void pollLoop() {
    while (!closed) {
      driver.pollRpc();
      driver.awaitRpc();
    }
  }

  /// Keeps the slot subscription open and the leader schedules loaded.
  private void runPeriodicTask(List<LeaderProblem> troubles) {
    long nowNs = System.nanoTime();
    if (nowNs - createdNs > SUBSCRIBE_DELAY_NS || unconfirmedCount() > 0) {
      slotFeed.ifPresent(subscription -> subscription.doWork(nowNs));
    }
    Optional<SlotEstimate> estimate = slotClock.estimate(nowNs);
    if (estimate.isPresent() && scheduleRefresher.doWork(estimate.get().slot(), nowNs) > 0) {
      driver.refresh();
    }
    rpcClient.problems().stream().map(LeaderProblem.NoAnswer::new).forEach(troubles::add);
    slotFeed.flatMap(SlotFeed::trouble).map(LeaderProblem.NoFeed::new).ifPresent(troubles::add);
  }

  /// Sends a transaction, and tracks it until it is finalized or has expired.
  ///
  /// @param lastValidSlot the slot after which the outcome is reported as unknown if no RPC node
  ///   responds. The transaction is refused if this slot has already passed.
  public Submission submit(Signature signature, byte[] transaction, long lastValidSlot) {
    return submit(SendRequest.of(signature, transaction, lastValidSlot));
  }

  /// Submits a request; see [SendTransactionService#submit].
  public Submission submit(SendRequest request) {
    return service.submit(request);
  }

  /// See [SendTransactionService#onAlreadyProcessed].
  public void onAlreadyProcessed(Signature signature) {
    service.onAlreadyProcessed(signature);
  }

  /// Returns the outcome of a submitted transaction; see [SendTransactionService#outcome].
  public CompletableFuture<TransactionOutcome> outcome(Signature signature) {
    return service.outcome(signature);
  }

  /// Records a transaction that had landed before it was submitted here. It is not sent.
  public void landedBefore(Signature signature, SignatureStatus status) {
    boolean isNew = history().accepted(signature);
    var sighting = new Sighting(status.slot(), Sighting.Via.RPC, System.nanoTime(), status.error());
    boolean isFirstSighting = history().seen(signature, sighting);
    history().recordCommitment(signature, status.commitment());
    if (isNew && isFirstSighting) {
      landedEarlier.add(signature);
      if (landedEarlier.size() > MAX_LANDED_EARLIER) {
        landedEarlier.removeIf(each -> history().find(each).isEmpty());
      }
    }
  }

  /// Whether the transaction first became known through [#landedBefore]. May return false once the
  /// transaction has been evicted from the [#history].
  public boolean hadAlreadyLanded(Signature signature) {
    return landedEarlier.contains(signature);
  }

  /// Opens a QUIC vote sender that shares this object's paths to the leaders. It must be closed
  /// before this `TransactionSubmitter`.
  ///
  /// @param resultListener receives a message with the delivery result of each vote
  public VoteQuic votes(Consumer<String> resultListener) {
    return new VoteQuic(paths, strictKeys, resultListener);
  }

  /// Returns the most recently computed selection of leaders, which is refreshed about every 100
  /// ms.
  public LeaderPlan plan() {
    return service.plan();
  }

  /// Whether there are target leaders, and all of them are connected.
  public boolean isConnected() {
    return service.isConnected();
  }

  /// The delivery history of submitted transactions.
  public TransactionHistory history() {
    return service.history();
  }

  /// Returns the number of tracked transactions that have not reached [SendOptions#commitment] yet;
  /// see [SendTransactionService#unconfirmedCount].
  public int unconfirmedCount() {
    return service.unconfirmedCount();
  }

  /// Returns why the slot, the leader addresses, a leader schedule or the signature statuses cannot
  /// be fetched from the RPC node; empty if there is no such failure.
  public Optional<String> rpcFailure() {
    return driver.rpcFailure().or(scheduleRefresher::failure);
  }

  @Override
  public void close() {
    closed = true;
    LockSupport.unpark(sendThread);
    LockSupport.unpark(rpcThread);
    Shutdown.join(sendThread);
    Shutdown.await("thread " + rpcThread.getName(), this::stopRpcThread);
    feed.ifPresent(ClusterFeed::close);
    slotFeed.ifPresent(SlotFeed::close);
    service.close();
    paths.close();
    loops.close();
  }

  /// Cancels the RPC call in progress, but lets the application's callbacks finish.
  private boolean stopRpcThread(long timeout, TimeUnit unit) {
    long deadlineNs = System.nanoTime() + unit.toNanos(timeout);
    while (!Shutdown.join(rpcThread, Duration.ofMillis(20))) {
      if (System.nanoTime() - deadlineNs >= 0) {
        return false;
      }
      service.interruptUnlessDelivering(rpcThread);
    }
    return true;
  }
}
