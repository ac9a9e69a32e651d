package org.vexor.serve.stream.geyser;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.vexor.base.BoundedMaps;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.FinalityLog;

/// Derives block heights, which shreds do not carry. The RPC node supplies the height of one
/// finalized slot, called an anchor. From there heights are counted through the parent IDs of live
/// blocks and along the ledger's finalized chain, and never across a missing block. Blocks of Tower
/// consensus have no IDs, and so get no height.
///
/// Confined to the stream thread, except for the background task that queries the RPC node and
/// reads the ledger.
final class BlockHeights {
  private static final System.Logger LOG = System.getLogger(BlockHeights.class.getName());
  private static final int TICKS_PER_SECOND = 1_000 / EventDispatcher.TICK_MS;
  private static final int MAX_QUERY_INTERVAL_SECONDS = 32;

  /// The maximum size of each of `links`, `finalizedIds` and `anchors`.
  private static final int MAX_RECENT = 1_024;

  /// The number of slots whose heights are kept with a ledger: 16 MiB, or 58 hours of mainnet.
  private static final int MAX_LEDGER_SLOTS = 1 << 20;

  /// The height of the finalized block in `slot`.
  record Anchor(long slot, long height) {}

  /// Queries the RPC node's latest anchor, and may block.
  @FunctionalInterface
  interface Source {
    Anchor query() throws IOException;

    /// Uses `getEpochInfo`, the only method that returns a height together with its slot.
    static Source of(ClusterRpc rpc) {
      return () ->
          rpc.client()
              .query(
                  "getEpochInfo",
                  info ->
                      new Anchor(
                          Long.parseLong(info.path("absoluteSlot").asText()),
                          Long.parseLong(info.path("blockHeight").asText())),
                  Map.of("commitment", "finalized"));
    }
  }

  /// A block and its parent.
  private record Link(BlockRef block, BlockRef parent) {}

  private final Optional<Source> source;
  private final Optional<FinalityLog> chain;
  private final FinalitySource finality;
  private final Executor background;
  private final HeightTable table;

  /// The recent complete blocks whose height is unknown, by slot.
  private final NavigableMap<Long, Link> links = new TreeMap<>();

  private final NavigableMap<Long, Hash> finalizedIds = new TreeMap<>();

  /// The anchors whose block has not been identified yet: heights by slot.
  private final ConcurrentNavigableMap<Long, Long> anchors = new ConcurrentSkipListMap<>();

  private final AtomicBoolean isTaskRunning = new AtomicBoolean();
  private Optional<BlockRef> lastCompleted = Optional.empty();
  private long ticks;

  // The remaining fields are confined to the background task.

  private int queryIntervalSeconds = 1;
  private int secondsUntilQuery;

  /// The last slot of the ledger's chain from which heights were counted backwards.
  private long countedSlot = -1;

  private boolean hasLoggedFailure;

  /// Creates an instance that knows no height.
  ///
  /// @param background runs tasks that may block
  BlockHeights(
      Optional<Source> source,
      Optional<FinalityLog> chain,
      FinalitySource finality,
      Executor background) {
    this.source = source;
    this.chain = chain;
    this.finality = finality;
    this.background = background;
    table = new HeightTable(chain.isPresent() ? MAX_LEDGER_SLOTS : 16 * MAX_RECENT);
  }

  /// The height of a live or replayed block; empty if it is unknown.
  OptionalLong height(StreamEvent.Completed block) {
    OptionalLong own = height(block.slot(), block.id());
    if (own.isPresent()) {
      return own;
    }
    OptionalLong parent = height(block.parent(), block.parentId());
    return parent.isPresent() ? OptionalLong.of(parent.getAsLong() + 1) : parent;
  }

  private OptionalLong height(long slot, Optional<Hash> id) {
    return id.isPresent() ? table.get(new BlockRef(slot, id.get())) : OptionalLong.empty();
  }

  private static Optional<Link> link(StreamEvent.Completed block) {
    return block.id().isPresent() && block.parentId().isPresent()
        ? Optional.of(
            new Link(
                new BlockRef(block.slot(), block.id().get()),
                new BlockRef(block.parent(), block.parentId().get())))
        : Optional.empty();
  }

  private void countFromParent(Link link) {
    table.get(link.parent()).ifPresent(height -> table.put(link.block(), height + 1));
  }

  void onLiveEvent(StreamEvent event) {
    if (event instanceof StreamEvent.Completed block) {
      link(block).ifPresent(this::onCompleted);
    } else if (event instanceof StreamEvent.Finalized block) {
      if (!finalizedIds.isEmpty() && block.slot() < finalizedIds.lastKey()) {
        // The cluster has restarted at a lower slot.
        finalizedIds.clear();
        anchors.clear();
        links.clear();
        table.clear();
      }
      BoundedMaps.putEvictingLowest(finalizedIds, block.slot(), block.id(), MAX_RECENT);
      count();
    }
  }

  private void onCompleted(Link link) {
    lastCompleted = Optional.of(link.block());
    BoundedMaps.putEvictingLowest(links, link.block().slot(), link, MAX_RECENT);
    count();
  }

  /// Applies the anchors whose block is known, and counts from all known heights through `links`.
  private void count() {
    anchors.forEach(
        (slot, height) ->
            finalizedBlock(slot)
                .ifPresent(
                    block -> {
                      table.put(block, height);
                      anchors.remove(slot);
                    }));
    for (Link link : links.descendingMap().values()) {
      table.get(link.block()).ifPresent(height -> table.put(link.parent(), height - 1));
    }
    links.values().forEach(this::countFromParent);
    links.values().removeIf(link -> table.get(link.block()).isPresent());
  }

  /// The block of a slot that the RPC node has finalized. A node that cannot verify finality takes
  /// the block that it has received.
  private Optional<BlockRef> finalizedBlock(long slot) {
    Hash id = finalizedIds.get(slot);
    return id != null
        ? Optional.of(new BlockRef(slot, id))
        : Optional.ofNullable(links.get(slot))
            .filter(_ -> finality.failure(slot).isPresent())
            .map(Link::block);
  }

  /// Starts the background task once a second. Call it every [EventDispatcher#TICK_MS]
  /// milliseconds.
  void tick() {
    if (source.isEmpty() || ticks++ % TICKS_PER_SECOND != 0 || isTaskRunning.getAndSet(true)) {
      return;
    }
    count();
    Optional<BlockRef> newest = lastCompleted.or(this::lastStoredBlock);
    boolean needsAnchor = newest.isPresent() && table.get(newest.get()).isEmpty();
    background.execute(() -> runTask(needsAnchor));
  }

  private Optional<BlockRef> lastStoredBlock() {
    return chain.flatMap(FinalityLog::last).orElse(null) instanceof ChainEntry.Block last
        ? Optional.of(last.block())
        : Optional.empty();
  }

  private void runTask(boolean needsAnchor) {
    try {
      if (!needsAnchor) {
        queryIntervalSeconds = 1;
        secondsUntilQuery = 0;
        anchors.clear();
      } else if (--secondsUntilQuery <= 0) {
        secondsUntilQuery = queryIntervalSeconds;
        queryIntervalSeconds = Math.min(2 * queryIntervalSeconds, MAX_QUERY_INTERVAL_SECONDS);
        Anchor anchor = source.orElseThrow().query();
        BoundedMaps.putEvictingLowest(anchors, anchor.slot(), anchor.height(), MAX_RECENT);
        hasLoggedFailure = false;
      }
      if (chain.isPresent()) {
        countStored(chain.get());
      }
    } catch (IOException e) {
      LOG.log(
          hasLoggedFailure ? Level.DEBUG : Level.INFO,
          "streams: cannot determine block heights, retrying: " + e.getMessage());
      hasLoggedFailure = true;
    } finally {
      isTaskRunning.set(false);
    }
  }

  /// Applies the anchors that lie on the ledger's chain, and counts along that chain.
  private void countStored(FinalityLog log) throws IOException {
    for (var anchor : anchors.entrySet()) {
      Optional<ChainEntry.Block> stored = readBlock(log, anchor.getKey());
      if (stored.isPresent() && table.get(stored.get().block()).isEmpty()) {
        countBackwards(log, countForwards(log, stored.get(), anchor.getValue()), -1);
      }
    }
    if (log.last().orElse(null) instanceof ChainEntry.Block last
        && table.get(last.block()).isPresent()) {
      countBackwards(log, last, countedSlot <= last.lastSlot() ? countedSlot : -1);
      countedSlot = last.lastSlot();
    }
  }

  /// Records the heights from `first` to the next gap or the chain's end. Returns the last block.
  private ChainEntry.Block countForwards(FinalityLog log, ChainEntry.Block first, long firstHeight)
      throws IOException {
    ChainEntry.Block block = first;
    for (long height = firstHeight; ; height++) {
      table.put(block.block(), height);
      if (log.read(block.lastSlot() + 1).orElse(null) instanceof ChainEntry.Block next
          && next.parentSlot() == block.lastSlot()) {
        block = next;
      } else {
        return block;
      }
    }
  }

  /// Records the heights of the ancestors of `last` that come after `afterSlot`, up to a gap.
  private void countBackwards(FinalityLog log, ChainEntry.Block last, long afterSlot)
      throws IOException {
    long height = table.get(last.block()).orElse(-1);
    long endSlot = Math.max(afterSlot, last.lastSlot() - MAX_LEDGER_SLOTS);
    for (var block = readBlock(log, last.parentSlot());
        block.isPresent() && block.get().lastSlot() > endSlot;
        block = readBlock(log, block.get().parentSlot())) {
      table.put(block.get().block(), --height);
    }
  }

  /// Returns the finalized block in exactly this slot; empty if the chain has none.
  private static Optional<ChainEntry.Block> readBlock(FinalityLog log, long slot)
      throws IOException {
    return log.read(slot).orElse(null) instanceof ChainEntry.Block block && block.lastSlot() == slot
        ? Optional.of(block)
        : Optional.empty();
  }
}
