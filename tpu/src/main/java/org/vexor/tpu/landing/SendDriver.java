package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.LeaderPlan;
import org.vexor.tpu.leader.LeaderProblem;
import org.vexor.tpu.leader.LeaderProblemLog;
import org.vexor.tpu.leader.RpcFollower;
import org.vexor.tpu.leader.SlotClock;
import org.vexor.tpu.leader.SlotEstimate;
import org.vexor.tpu.leader.SlotSource;

/// Assembles a [SendTransactionService], and supplies it with slots, blocks and RPC responses. It
/// has two duty cycles and no threads. [#doWork] never blocks, so retries continue while [#pollRpc]
/// waits for an RPC node. Thread-safe, except that each cycle must run on one thread at a time.
public final class SendDriver implements ClusterFeed.CompleteBlocks {
  private static final long TICK_NS = 100_000_000;
  private static final int MAX_QUEUED_EVENTS = 256;

  /// The slot is requested over RPC after this many slots without a new shred, so that the response
  /// has arrived when the clock stops relying on shreds.
  private static final int SHRED_TIMEOUT_SLOTS = 4;

  private final SendTransactionService service;
  private final SlotClock clock = new SlotClock(SlotClock.DEFAULT_SLOT_NS);
  private final LongSupplier clockNs;
  private final ClusterSources cluster;
  private final LeaderProblemLog log;

  /// Polls the slot while no shreds arrive, and the leaders' addresses while gossip lacks one.
  private final Optional<RpcFollower> follower;

  /// Events from the TVU and finality threads, which must not wait for the transaction pool's lock.
  private final Queue<Runnable> events = new ArrayBlockingQueue<>(MAX_QUEUED_EVENTS);

  private final LongAdder droppedEvents = new LongAdder();
  private volatile @Nullable Thread workThread;
  private volatile @Nullable Thread rpcThread;
  private volatile Optional<String> rpcFailure = Optional.empty();

  /// Set by each slot notification. The previous slot's block is then complete, so the statuses are
  /// polled at once.
  private volatile boolean slotBegan;

  private long tickDueNs;
  private long statusesDueNs;

  /// Creates the service and starts its sender. The caller closes the [#service].
  ///
  /// @param listener receives the history events
  /// @param maxPoolSize the number of transactions that the retry pool and the history hold
  public SendDriver(
      ClusterSources cluster,
      SendTransactionService.SenderFactory senderFactory,
      SendOptions sendOptions,
      HistoryListener listener,
      int maxPoolSize) {
    this.cluster = cluster;
    clockNs = cluster.clockNs();
    log = new LeaderProblemLog(cluster.rpc().map(ClusterSources.Rpc::log).orElse(_ -> {}));
    follower = cluster.rpc().map(rpc -> new RpcFollower(rpc.node(), clock, rpc.epochs()));
    LeaderContacts contacts =
        follower
            .map(rpc -> LeaderContacts.firstOf(List.of(cluster.gossip(), rpc)))
            .orElse(cluster.gossip());
    service =
        new SendTransactionService(
            cluster, clock, contacts, senderFactory, sendOptions, listener, maxPoolSize);
    tickDueNs = clockNs.getAsLong();
    statusesDueNs = tickDueNs;
  }

  public SendTransactionService service() {
    return service;
  }

  public SlotClock clock() {
    return clock;
  }

  /// Fetches the slot and the leaders' addresses before the duty cycles start. It blocks.
  public void fetchLeaders() {
    int _ = follower.orElseThrow().doWork(clockNs);
    service.doWork();
  }

  @Override
  public void complete(
      long slot, long parentSlot, Optional<Hash> blockhash, List<Signature> signatures) {
    enqueue(
        () -> {
          blockhash.ifPresent(hash -> service.onBlockhash(slot, hash));
          service.onBlock(slot, parentSlot, signatures);
        });
  }

  /// Reports a verified finalized block.
  public void onFinalized(long slot, long parentSlot) {
    enqueue(() -> service.onFinalized(slot, parentSlot));
  }

  /// Reports a slot notification of the RPC node.
  public void onSlot(long slot) {
    long nowNs = clockNs.getAsLong();
    boolean _ = clock.observe(SlotSource.RPC, slot, nowNs);
    follower.ifPresent(rpc -> rpc.onSlotNotification(nowNs));
    slotBegan = true;
    refresh();
    LockSupport.unpark(rpcThread);
  }

  /// Updates the leader plan without waiting for the next tick.
  public void refresh() {
    enqueue(() -> {});
  }

  /// Runs a task in [#doWork], or drops it if the queue is full. A dropped block only delays a
  /// status, or causes a needless retry.
  public void enqueue(Runnable event) {
    if (!events.offer(event)) {
      droppedEvents.increment();
    }
    LockSupport.unpark(workThread);
  }

  /// Applies the queued events and, after an event or at each tick, updates the slot and the
  /// service.
  ///
  /// @return the number of events
  public int doWork() {
    int eventCount = 0;
    for (Runnable event = events.poll(); event != null; event = events.poll()) {
      event.run();
      eventCount++;
    }
    long nowNs = clockNs.getAsLong();
    if (eventCount > 0 || nowNs - tickDueNs >= 0) {
      tickDueNs = nowNs + TICK_NS;
      long newestSlot = cluster.newestShredSlot().getAsLong();
      if (newestSlot >= 0) {
        boolean _ = clock.observe(SlotSource.SHREDS, newestSlot, nowNs);
      }
      service.doWork();
    }
    return eventCount;
  }

  /// Parks the thread of [#doWork] until the next event or tick.
  public void awaitWork() {
    workThread = Thread.currentThread();
    LockSupport.parkNanos(tickDueNs - clockNs.getAsLong());
  }

  /// Makes the RPC requests that are due, and logs problems. It blocks.
  public void pollRpc() {
    RpcFollower source = follower.orElseThrow();
    long nowNs = clockNs.getAsLong();
    long slotNs = clock.slotNs(nowNs);
    boolean hasShreds =
        clock
            .estimate(nowNs)
            .filter(now -> now.basis() == SlotEstimate.Basis.SHREDS)
            .filter(now -> now.ageNs() < SHRED_TIMEOUT_SLOTS * slotNs)
            .isPresent();
    boolean needsFollower = !hasShreds || lacksAddress(service.plan(), cluster.gossip());
    if (needsFollower) {
      if (hasShreds) {
        source.onSlotNotification(nowNs);
      }
      int _ = source.doWork(clockNs);
    }
    List<LeaderProblem> troubles = new ArrayList<>();
    cluster.rpc().orElseThrow().periodicTask().accept(troubles);
    troubles.addAll(service.currentPlan().problems());
    int _ = log.update(troubles, service.exclusions());
    if (slotBegan || nowNs - statusesDueNs >= 0) {
      slotBegan = false;
      statusesDueNs = nowNs + slotNs;
      try {
        service.poll();
        rpcFailure = source.failure().filter(_ -> needsFollower);
      } catch (RpcException e) {
        rpcFailure = Optional.of(String.valueOf(e.getMessage()));
      }
    }
  }

  private static boolean lacksAddress(LeaderPlan plan, LeaderContacts gossip) {
    return plan.problems().stream().anyMatch(LeaderProblem.NoAddress.class::isInstance)
        || plan.targets().stream()
            .anyMatch(leader -> gossip.contact(leader.contact().identity()).isEmpty());
  }

  /// Parks the thread of [#pollRpc] until the next slot notification, for half a tick at most.
  public void awaitRpc() {
    rpcThread = Thread.currentThread();
    LockSupport.parkNanos(TICK_NS / 2);
  }

  /// Why the latest request for the slot, the addresses or the statuses failed; empty if none did.
  public Optional<String> rpcFailure() {
    return rpcFailure;
  }

  /// The number of events that were dropped at a full queue.
  public long droppedEvents() {
    return droppedEvents.sum();
  }
}
