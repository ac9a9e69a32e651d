package org.vexor.runtime.sending;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.landing.LandingRules;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.leader.FanOut;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.RpcFollower;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.leader.SlotSource;
import org.vexor.tpu.leader.Trouble;
import org.vexor.tpu.leader.TroubleLog;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.verify.SlotLeaders;

/// Runs a [SendTransactionService] in a node, which needs an RPC URL. It asks the RPC node for the
/// slot only while no shreds arrive, and for contacts only while gossip lacks an upcoming leader.
/// Like an RPC node, it resends a durable-nonce transaction for 150 blocks. Thread-safe once the
/// node has started.
///
/// ```
/// var sending = SendingService.overQuic(() -> Egress.DIRECT);
/// try (VexorNode node = VexorNode.start(builder.service(sending).build())) {
///   sending.transactions().submit(request);
/// }
/// ```
public final class SendingService implements Service {
  private static final long TICK_NS = 100_000_000;
  private static final int MAX_QUEUED_EVENTS = 256;

  /// The slot is requested over RPC after this many slots without a new shred, so that the response
  /// has arrived when the clock stops relying on shreds.
  private static final int SHRED_TIMEOUT_SLOTS = 4;

  private static final LandingRules RULES =
      new LandingRules(FanOut.DEFAULT, false, "confirmed", true);

  private final Transport transport;
  private final HistoryListener listener;
  private final NodeFeed feed = new NodeFeed();
  private final SlotClock clock = new SlotClock(SlotClock.DEFAULT_SLOT_NS);

  /// Events from the TVU and finality threads, which must not wait for the transaction pool's lock.
  private final Queue<Runnable> events = new ArrayBlockingQueue<>(MAX_QUEUED_EVENTS);

  private final LongAdder droppedEvents = new LongAdder();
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
    this.transport = transport;
    this.listener = listener;
  }

  /// A service that sends over QUIC, from a dynamic port and with the node's identity.
  public static SendingService overQuic(Routes routes) {
    return new SendingService(new QuicTransport(routes), HistoryListener.NONE);
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    if (node.epochs().isEmpty()) {
      throw new ConfigException("sending transactions needs --rpc URL for their results");
    }
    feed.prepare(node);
    feed.onBlock(this::onBlock);
    node.subscribe().chain(this::onFinalized);
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    feed.start(node);
    var started = new Running(node);
    running = Optional.of(started);
    node.supervisor().add(Worker.parking(Worker.agent("sending", started::doWork), started::await));
    node.supervisor()
        .add(
            Worker.parking(
                    Worker.agent("sending-rpc", started::poll),
                    () -> LockSupport.parkNanos(TICK_NS / 2))
                .with(Worker.Policy.BLOCKING));
  }

  private void onBlock(BlockSummary block, List<Signature> signatures) {
    long slot = block.slot();
    long parentSlot = block.parentSlot().orElse(slot - 1);
    Optional<Hash> blockhash = block.content().lastEntryHash();
    enqueue(
        () -> {
          blockhash.ifPresent(hash -> transactions().onBlockhash(slot, hash));
          transactions().onBlock(slot, signatures);
          observer.onBlock(slot, parentSlot, signatures);
        });
  }

  private void onFinalized(ChainEntry entry) {
    if (entry instanceof ChainEntry.Block block) {
      finalizedSlot = block.lastSlot();
      enqueue(() -> transactions().onFinalized(block.lastSlot(), block.parentSlot()));
    }
  }

  /// Queues an event, or drops it if the queue is full. A drop only delays a status update, since
  /// the RPC node reports it too.
  private void enqueue(Runnable event) {
    if (!events.offer(event)) {
      droppedEvents.increment();
    }
    running.ifPresent(started -> LockSupport.unpark(started.thread));
  }

  /// The parts that exist once the node has started.
  private final class Running {
    private final LongSupplier clockNs;
    private final EpochFollower epochs;
    private final RpcFollower fallback;
    private final SendTransactionService service;
    private final TroubleLog troubles;
    private volatile @Nullable Thread thread;
    private volatile Optional<String> rpcFailure = Optional.empty();
    private long tickDueNs;
    private long pollDueNs;

    Running(NodeContext node) throws ConfigException {
      clockNs = node.environment()::nanoTime;
      epochs = node.epochs().orElseThrow();
      var rpc = new ClusterRpc(node.rpcClient().orElseThrow().withoutWaiting());
      SlotLeaders leaders = node.leaders().orElseThrow();
      fallback = new RpcFollower(rpc, clock, epochs.epochs());
      troubles = new TroubleLog(node.log().named("sending")::info);
      tickDueNs = clockNs.getAsLong();
      pollDueNs = tickDueNs;
      epochs.terms().slotMs().ifPresent(ms -> clock.assume(TimeUnit.MILLISECONDS.toNanos(ms)));
      service =
          new SendTransactionService(
              new SendTransactionService.Cluster(
                  rpc,
                  clock,
                  slot -> {
                    byte[] key = new byte[Pubkey.LENGTH];
                    return leaders.leader(slot, key)
                        ? Optional.of(Pubkey.of(key))
                        : Optional.empty();
                  },
                  LeaderContacts.firstOf(List.of(feed.contacts(), fallback)),
                  clockNs,
                  true),
              transport.open(node),
              RULES,
              listener);
      // Clients may submit as soon as the node has started, before any shred or gossip arrives.
      int _ = fallback.doWork(clockNs);
      service.doWork();
    }

    int doWork() {
      int work = 0;
      for (Runnable event = events.poll(); event != null; event = events.poll()) {
        event.run();
        work++;
      }
      long nowNs = clockNs.getAsLong();
      if (work > 0 || nowNs - tickDueNs >= 0) {
        tickDueNs = nowNs + TICK_NS;
        long newest = feed.newestSlot();
        if (newest >= 0) {
          boolean _ = clock.observe(SlotSource.SHREDS, newest, nowNs);
        }
        service.doWork();
        int _ = troubles.update(service.plan().troubles());
      }
      return work;
    }

    void await() {
      thread = Thread.currentThread();
      LockSupport.parkNanos(tickDueNs - clockNs.getAsLong());
    }

    int poll() {
      long nowNs = clockNs.getAsLong();
      long slotNs = clock.slotNs(nowNs);
      boolean hasShreds =
          clock
              .estimate(nowNs)
              .filter(now -> now.basis() == SlotEstimate.Basis.SHREDS)
              .filter(now -> now.ageNs() < SHRED_TIMEOUT_SLOTS * slotNs)
              .isPresent();
      boolean needsFallback =
          !hasShreds
              || service.plan().targets().stream()
                  .anyMatch(
                      leader -> feed.contacts().contact(leader.contact().identity()).isEmpty())
              || service.plan().troubles().stream().anyMatch(Trouble.NoAddress.class::isInstance);
      if (needsFallback) {
        if (hasShreds) {
          fallback.told(nowNs);
        }
        int _ = fallback.doWork(clockNs);
      }
      if (nowNs - pollDueNs >= 0) {
        pollDueNs = nowNs + slotNs;
        try {
          service.poll();
          rpcFailure = fallback.trouble().filter(_ -> needsFallback);
        } catch (RpcException e) {
          rpcFailure = Optional.of(String.valueOf(e.getMessage()));
        }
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

  /// The node's slot clock, in the time of [org.vexor.runtime.NodeEnvironment#nanoTime].
  public SlotClock clock() {
    return clock;
  }

  /// The highest slot whose finality the node has verified itself.
  public OptionalLong finalizedSlot() {
    long slot = finalizedSlot;
    return slot < 0 ? OptionalLong.empty() : OptionalLong.of(slot);
  }

  /// Why transactions cannot be sent or confirmed now; empty if they can.
  public Optional<String> problem() {
    Running started = started();
    return started
        .rpcFailure
        .or(() -> started.epochs.known().failing())
        .or(
            () ->
                Optional.of(started.service.plan())
                    .filter(plan -> plan.targets().isEmpty())
                    .map(plan -> "no leader is known: " + plan.troubles()));
  }

  @Override
  public List<ComponentStatus> status() {
    return running.isEmpty()
        ? List.of()
        : List.of(SendingRow.of(transactions(), problem(), droppedEvents.sum()));
  }

  @Override
  public void close() {
    feed.close();
    running.ifPresent(started -> started.service.close());
    transport.close();
  }
}
