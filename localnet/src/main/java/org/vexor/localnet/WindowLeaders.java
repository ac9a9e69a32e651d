package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.localnet.votes.AdaptiveTimeout;
import org.vexor.localnet.votes.FooterCollector;
import org.vexor.solana.Epochs;
import org.vexor.solana.certificate.BlockRef;

/// Produces Alpenglow leader windows. A window starts when votor reports its parent as ready. If
/// the leader is down, too late or lacks the parent, its slots are left to be skipped.
///
/// A later window replaces one in progress, since the cluster has then skipped the rest of it.
final class WindowLeaders extends Leaders implements LeaderWindow.Listener {

  private static final int RETAINED_SLOTS = 256;

  private final LeaderWindow.Context windowContext;
  private final Cluster cluster;
  private final LocalnetOptions options;
  private final FaultSchedule faults;

  private final LongSupplier clockNs;
  private final Consumer<SlotEvent> events;
  private final Queue<Ready> ready;
  private final List<Ready> waiting = new ArrayList<>();
  private final Map<BlockRef, Tip> tips = new ConcurrentHashMap<>();
  private Optional<LeaderWindow> window = Optional.empty();
  private Optional<Tip> optimisticParent = Optional.empty();
  private long newestWindow;

  /// A node's parent-ready event.
  record Ready(int node, long slot, BlockRef parent) {}

  /// @param footerCollector the consensus state by node
  /// @param ready a thread-safe queue of the nodes' parent-ready events
  WindowLeaders(
      LocalnetContext context,
      BlockBuilder builder,
      ShredRoutes routes,
      List<FooterCollector> footerCollector,
      Queue<Ready> ready,
      Tip genesis,
      AdaptiveTimeout adaptiveTimeout) {
    super(routes, context.options().slots(), context.clockNs());

    this.ready = ready;
    cluster = context.cluster();
    options = context.options();
    faults = context.faults();
    clockNs = context.clockNs();
    events = context.events();
    windowContext =
        new LeaderWindow.Context(
            builder,
            routes,
            footerCollector,
            options.slotNs(),
            context.clockMs(),
            faults,
            options.rules().leaderFaults(),
            adaptiveTimeout,
            this);
    tips.put(genesis.block(), genesis);
  }

  /// Records that a node has a complete block. Thread-safe.
  void onBlockComplete(int node, BlockRef block) {
    Tip tip = tips.get(block);
    if (tip != null) {
      tip.addHolder(node);
    }
  }

  @Override
  int lead(long nowNs) {
    faults.tick(nowNs - startNs(), window.map(LeaderWindow::leader).orElse(-1));
    boolean isEnd = isStopping() || nowNs - startNs() >= options.slots() * options.slotNs();
    if (window.isPresent()) {
      LeaderWindow current = window.get();
      if (isEnd) {
        current.finish();
      }
      if (faults.isDown(current.leader()) || current.isOver()) {
        window = Optional.empty();
      }
    }
    if (window.isEmpty() && (isEnd || currentSlot() > options.slots())) {
      finish();
      return 1;
    }
    Optional<LeaderWindow> next = nextWindow(nowNs);
    if (next.isPresent()) {
      window = next;
      // Forks start and end with a window, so update the faults before it sends anything.
      faults.tick(nowNs - startNs(), next.get().leader());
    }
    if (window.isEmpty()) {
      return 0;
    }
    int work = window.get().doWork(nowNs);
    advanceTo(window.get().slot());
    return work;
  }

  /// The newest window that can begin. Votor reports a window once for each certified parent, even
  /// after it has ended; leading it again would be equivocation.
  private Optional<LeaderWindow> nextWindow(long nowNs) {
    for (Ready next = ready.poll(); next != null; next = ready.poll()) {
      if (next.slot() <= options.slots() && cluster.leaderOf(next.slot()) == next.node()) {
        waiting.add(next);
      }
    }
    Optional<LeaderWindow> found = Optional.empty();
    for (Ready next : List.copyOf(waiting)) {
      if (next.slot() <= newestWindow) {
        waiting.remove(next);
        continue;
      }
      Tip parent = tips.get(next.parent());
      if (parent != null && parent.isHeldBy(next.node()) && !faults.isDown(next.node())) {
        waiting.remove(next);
        newestWindow = next.slot();
        long windowStart = next.slot() - next.slot() % Epochs.LEADER_WINDOW_SLOTS;
        long lastSlot = Math.min(options.slots(), windowStart + Epochs.LEADER_WINDOW_SLOTS - 1);
        found =
            Optional.of(
                new LeaderWindow(
                    windowContext,
                    next.node(),
                    next.slot(),
                    lastSlot,
                    parent,
                    optimisticParent.filter(tip -> tip.block().slot() == next.slot() - 1),
                    nowNs));
      }
    }
    return found;
  }

  @Override
  public void onProduced(
      int leader, BlockBuilder.Finished block, Tip parent, long firstSentNs, long recipients) {
    tips.put(block.tip().block(), block.tip());
    tips.keySet().removeIf(old -> old.slot() < block.tip().block().slot() - RETAINED_SLOTS);

    events.accept(
        new SlotEvent.Produced(
            block.tip().block().slot(),
            leader,
            firstSentNs,
            clockNs.getAsLong(),
            block.block(),
            parent.block().slot(),
            recipients));
  }

  @Override
  public void onOptimisticParent(Tip block) {
    optimisticParent = Optional.of(block);
  }

  /// Returns the genesis block, which every node has.
  static Tip genesis(Cluster cluster) {
    return new Tip(
        new BlockRef(0, cluster.genesis()),
        cluster.genesis(),
        cluster.genesis(),
        0,
        new AtomicLong(-1));
  }
}
