package org.vexor.tpu.landing;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.SlotFeed;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.leader.LeaderProblem;
import org.vexor.tpu.leader.LeaderScheduleCache;
import org.vexor.tpu.leader.ScheduleRefresher;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.send.LeaderPaths;

/// Sends transactions to the leaders and retries them until they land (are included in a block) or
/// expire. It runs a [SendDriver], and supplies it with cluster state from an RPC node and,
/// optionally, a [ClusterFeed]. It uses the daemon threads `landing`, `landing-rpc` and
/// `tpu-client`. Thread-safe.
public final class TransactionSubmitter implements AutoCloseable {
  /// The slot subscription is opened after this delay, or with the first transaction if that comes
  /// earlier, so that opening it does not slow down startup.
  private static final long SUBSCRIBE_DELAY_NS = 2_000_000_000L;

  private final Optional<ClusterFeed> feed;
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
  private volatile Optional<Throwable> failure = Optional.empty();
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
    scheduleRefresher =
        new ScheduleRefresher(
            scheduleCache, epoch -> rpc.leaderSchedule(epochs.firstSlot(epoch), epochs));
    Consumer<String> log =
        problem -> {
          if (!closed) {
            problemListener.accept(problem);
          }
        };
    var cluster =
        new ClusterSources(
            System::nanoTime,
            scheduleCache::leader,
            feed.map(ClusterFeed::contacts).orElse(_ -> Optional.empty()),
            () -> feed.map(ClusterFeed::newestSlot).orElse(-1L),
            feed.filter(ClusterFeed::receivesBlocks).isPresent(),
            Optional.of(new ClusterSources.Rpc(rpc, epochs, this::runPeriodicTask, log)),
            Optional.empty());
    loops = PortLoops.start("tpu-client", 1, () -> PacketEngines.local(EngineOptions.ETHERNET));
    try {
      paths = openPaths.apply(loops);
    } catch (RuntimeException e) {
      loops.close();
      throw e;
    }
    var senderFactory = SendTransactionService.SenderFactory.quic(paths, paths.timer());
    driver =
        new SendDriver(
            cluster, senderFactory, sendOptions, listener, SendTransactionService.MAX_POOL_SIZE);
    service = driver.service();
    feed.ifPresent(source -> source.onBlock(driver));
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
      failure = Optional.of(cause);
      service.close();
    }
  }

  /// Returns the exception if the sending thread or the RPC thread has died. All pending
  /// transactions then end, and new ones are refused; [#close] must still be called.
  public Optional<Throwable> failure() {
    return failure;
  }

  /// Enables a slot subscription over the RPC nodes' WebSockets, in the client's failover order. It
  /// reports a new slot up to one slot earlier than polling does. Call it before [#start].
  public void subscribeSlots() {
    slotFeed = Optional.of(new SlotFeed(rpcClient, driver::onSlot));
  }

  /// The number of slot notifications received over the WebSocket.
  public long slotNotifications() {
    return slotFeed.map(SlotFeed::notificationCount).orElse(0L);
  }

  /// Starts the feed and the threads.
  ///
  /// @throws org.vexor.packet.PortException if the feed cannot bind a port
  public void start() {
    feed.ifPresent(source -> source.start(this::copyLeaderKey));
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
    if (nowNs - createdNs > SUBSCRIBE_DELAY_NS || service.unconfirmedCount() > 0) {
      slotFeed.ifPresent(subscription -> subscription.doWork(nowNs));
    }
    Optional<SlotEstimate> estimate = driver.clock().estimate(nowNs);
    if (estimate.isPresent() && scheduleRefresher.doWork(estimate.get().slot(), nowNs) > 0) {
      driver.refresh();
    }
    rpcClient.problems().stream().map(LeaderProblem.NoAnswer::new).forEach(troubles::add);
    slotFeed.flatMap(SlotFeed::trouble).map(LeaderProblem.NoFeed::new).ifPresent(troubles::add);
  }

  /// Submits transactions and reports their outcomes. This object closes it.
  public SendTransactionService service() {
    return service;
  }

  /// Opens a QUIC vote sender that shares this object's paths to the leaders. It must be closed
  /// before this `TransactionSubmitter`.
  ///
  /// @param resultListener receives a message with the delivery result of each vote
  public VoteQuic votes(Consumer<String> resultListener) {
    return new VoteQuic(paths, strictKeys, resultListener);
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
