package org.vexor.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.MemoryBudget;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.sending.LeaderHealth;
import org.vexor.runtime.sending.SendingRow;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.ClusterFeed;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.EndReason;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.leader.FanOut;
import org.vexor.tpu.leader.LeaderFilter;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.turbine.store.ChainEntry;

/// Runs a [SendTransactionService] in a node, which needs an RPC URL. It asks the RPC node for the
/// slot only while no shreds arrive, and for contacts only while gossip lacks an upcoming leader.
/// Like an RPC node, it resends a durable-nonce transaction for 150 blocks. Thread-safe once the
/// node has started.
public final class SendingService implements JobService {
  private static final long REPORT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

  private static final SendOptions DEFAULT_SEND_OPTIONS =
      new SendOptions(FanOut.DEFAULT, false, "confirmed", true);

  private final Transport transport;
  private final HistoryListener listener;
  private final SendOptions sendOptions;
  private final NodeFeed feed = new NodeFeed();

  private volatile BlockObserver observer = (_, _, _) -> {};
  private volatile Optional<Running> running = Optional.empty();
  private volatile long finalizedSlot = -1;

  /// Connects to the leaders.
  public interface Transport {
    /// Called once, while the node starts.
    SendTransactionService.SenderFactory open(NodeContext node) throws ConfigException;

    /// Called after the sender is closed, or after a failed start.
    default void close() {}
  }

  /// Supplies the routes to the leaders, which may wait for a MASQUE proxy.
  @FunctionalInterface
  public interface Routes {
    Egress get() throws ConfigException;
  }

  /// Receives complete blocks on the sending thread; must not block.
  @FunctionalInterface
  public interface BlockObserver {
    /// Called for each complete block, on any fork.
    ///
    /// @param signatures the first of each transaction; their execution results are unknown
    void onBlock(long slot, long parentSlot, List<Signature> signatures);
  }

  public SendingService(Transport transport, HistoryListener listener) {
    this(transport, listener, DEFAULT_SEND_OPTIONS);
  }

  SendingService(Transport transport, HistoryListener listener, SendOptions sendOptions) {
    this.sendOptions = sendOptions;
    this.transport = transport;
    this.listener = listener;
  }

  /// A service that sends over QUIC, from a dynamic port, to the leaders that `filter` allows.
  ///
  /// @param identityFile a keypair file, which is reloaded when it changes; empty for the node's
  ///   identity
  public static SendingService overQuic(
      Routes routes, LeaderFilter filter, Optional<Path> identityFile, HistoryListener listener) {
    return new SendingService(
        new QuicTransport(routes, identityFile),
        listener,
        DEFAULT_SEND_OPTIONS.withLeaderFilter(filter));
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    if (node.epochs().isEmpty()) {
      throw new ConfigException("sending transactions needs --rpc URL for their results");
    }
    feed.prepare(node);
    feed.onBlock(this::onBlock);
    node.subscriptions().chain(this::onFinalized);
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    feed.start(node);
    var started = new Running(node);
    running = Optional.of(started);
    SendDriver driver = started.driver;
    node.supervisor().everySecond(started.health::sample);
    node.supervisor()
        .add(Worker.parking(Worker.agent("sending", driver::doWork), driver::awaitWork));
    node.supervisor()
        .add(
            Worker.parking(Worker.agent("sending-rpc", started::pollRpc), driver::awaitRpc)
                .with(Worker.Policy.BLOCKING));
  }

  private void onBlock(
      long slot, long parentSlot, Optional<Hash> blockhash, List<Signature> signatures) {
    running.ifPresent(
        started -> {
          started.driver.complete(slot, parentSlot, blockhash, signatures);
          started.driver.enqueue(() -> observer.onBlock(slot, parentSlot, signatures));
        });
  }

  private void onFinalized(ChainEntry entry) {
    if (entry instanceof ChainEntry.Block block) {
      finalizedSlot = block.lastSlot();
      running.ifPresent(
          started -> started.driver.onFinalized(block.lastSlot(), block.parentSlot()));
    }
  }

  /// The parts that exist once the node has started.
  private final class Running {
    private final LongSupplier clockNs;
    private final EpochFollower epochs;
    private final SendTransactionService service;
    private final SendDriver driver;
    private final NodeLog log;
    private final LeaderHealth health;
    private Map<EndReason, Long> reportedEndCounts;
    private long reportDueNs;

    Running(NodeContext node) throws ConfigException {
      clockNs = node.environment()::nanoTime;
      epochs = node.epochs().orElseThrow();
      log = node.log().named("sending");
      var rpc = new ClusterRpc(node.rpcClient().orElseThrow().failFastOnRateLimit());
      var cluster =
          new ClusterSources(
              clockNs,
              ClusterFeed.SlotKeys.asFunction(node.leaders().orElseThrow()::leader),
              feed.contacts(),
              feed::newestSlot,
              true,
              Optional.of(new ClusterSources.Rpc(rpc, epochs.epochs(), _ -> {}, log::info)),
              Optional.empty());
      int maxPoolSize = MemoryBudget.RETRY_POOL.limit();
      driver = new SendDriver(cluster, transport.open(node), sendOptions, listener, maxPoolSize);
      service = driver.service();
      epochs
          .clusterParameters()
          .slotMs()
          .ifPresent(ms -> driver.clock().setDefaultSlotNs(TimeUnit.MILLISECONDS.toNanos(ms)));
      health =
          new LeaderHealth(
              service, () -> Math.max(feed.newestSlot(), epochs.latestPoll().slot()), clockNs);
      reportedEndCounts = service.endCounts();
      reportDueNs = clockNs.getAsLong();
      // Clients may submit as soon as the node has started, before any shred or gossip arrives.
      driver.fetchLeaders();
    }

    Optional<Problem> problem() {
      return epochs.problem().or(health::problem);
    }

    Optional<Problem> rpcFailure() {
      return driver
          .rpcFailure()
          .map(
              reason ->
                  new Problem(
                      Problem.Kind.RPC_FAILURE,
                      reason,
                      "check that the RPC node (--rpc) responds"));
    }

    /// Leaves the node ready, or else one client could take it out of a load balancer.
    Optional<Problem> backlog() {
      return health.backlog(driver.clock().slotNs(clockNs.getAsLong()));
    }

    int pollRpc() {
      driver.pollRpc();
      long nowNs = clockNs.getAsLong();
      if (nowNs - reportDueNs >= 0) {
        reportDueNs = nowNs + REPORT_INTERVAL_NS;
        Map<EndReason, Long> endCounts = service.endCounts();
        SendingRow.describeLosses(reportedEndCounts, endCounts).ifPresent(log::info);
        reportedEndCounts = endCounts;
      }
      return 0;
    }
  }

  private Running started() {
    return running.orElseThrow(() -> new IllegalStateException("the node has not started"));
  }

  /// Submits transactions and reports their statuses. Available once this service has started.
  public SendTransactionService transactions() {
    return started().service;
  }

  /// Sets the observer of the node's complete blocks.
  public void onBlock(BlockObserver value) {
    observer = value;
  }

  /// The node's slot clock, in the time of [org.vexor.runtime.NodeEnvironment#nanoTime]. Available
  /// once this service has started.
  public SlotClock clock() {
    return started().driver.clock();
  }

  /// The highest slot whose finality the node has verified itself.
  public OptionalLong finalizedSlot() {
    long slot = finalizedSlot;
    return slot < 0 ? OptionalLong.empty() : OptionalLong.of(slot);
  }

  /// Why transactions cannot be sent or confirmed: for 15 s no leader was reached, or the RPC node
  /// was not current. Empty if they can.
  @Override
  public Optional<Problem> problem() {
    return running.flatMap(Running::problem);
  }

  @Override
  public List<ComponentStatus> status() {
    return running.stream()
        .map(
            started ->
                SendingRow.of(
                    started.service,
                    started.problem().or(started::rpcFailure).or(started::backlog),
                    started.driver.droppedEvents()))
        .toList();
  }

  @Override
  public void close() {
    feed.close();
    running.ifPresent(started -> started.service.close());
    transport.close();
  }
}
