package org.vexor.turbine.tvu;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.MissingShredListener;
import org.vexor.turbine.repair.RepairPlan;

/// Determines from the block assembler's state which shreds and blocks to request from peers, and
/// returns them as a [RepairPlan]. The head is the cluster's current slot. Not thread-safe.
///
/// Slots of which no shred has arrived are probed, by requesting their highest shred. The response
/// gives the block's size; a skipped slot gets no response. A run of such slots is probed from its
/// oldest end, many slots at a time, because each block carries a certificate for earlier ones and
/// so lets the chain be verified as it grows. If the oldest slots get no response, slots sampled
/// across the run are probed to find where peers have blocks.
final class RepairPlanner {
  /// How long to wait for Turbine to complete an FEC set before requesting its shreds, measured
  /// from the first shred of that set or of a later one.
  private static final long TURBINE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(200);

  /// For slots that are more than this far behind the head, repair does not wait for Turbine.
  private static final int TURBINE_SLOTS = 3;

  /// Slots at most this far behind the head are live, and are repaired first. Older slots form the
  /// backlog.
  private static final int LIVE_SLOTS = 8;

  private static final int MAX_PROBES = 16;

  /// Probing of old slots pauses while this many backlog slots are being assembled, not counting
  /// those that peers do not serve. The limit rises to `MAX_OPEN_SLOTS` while the backlog makes no
  /// progress.
  private static final int OPEN_SLOTS_LIMIT = 16;

  private static final int MAX_OPEN_SLOTS = 80;

  private static final long NO_PROGRESS_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(600);

  /// A finalized block that stays incomplete this long is fetched by its block ID.
  private static final long FETCH_BY_ID_AFTER_NS = TimeUnit.SECONDS.toNanos(3);

  private final BlockAssembler assembler;
  private final SlotWindow window;

  /// For each run of slots without shreds, keyed by its first slot, the time at which probing
  /// began.
  private Map<Long, Long> probedSinceNs = Map.of();

  private Map<BlockRef, Long> openSinceNs = Map.of();
  private int backlogSize;
  private long backlogChangedNs;

  RepairPlanner(BlockAssembler assembler, SlotWindow window) {
    this.assembler = assembler;
    this.window = window;
  }

  private static final class NeedCollector implements MissingShredListener {
    private final List<RepairPlan.Need> list = new ArrayList<>();

    @Override
    public void missing(long slot, int index, boolean orLater) {
      list.add(new RepairPlan.Need(slot, index, 1, 1, orLater));
    }

    @Override
    public void missingSet(long slot, int fecSetIndex, int absent, int needed) {
      list.add(new RepairPlan.Need(slot, fecSetIndex, absent, needed, false));
    }

    private void probe(long first, long last, long step) {
      for (long slot = first; slot <= last; slot += step) {
        missing(slot, 0, true);
      }
    }
  }

  /// Plans the requests for all open slots, so the caller must close the settled ones first.
  ///
  /// @param isUnanswered whether the requests for a slot currently get no response
  RepairPlan plan(ChainProgress chain, LongPredicate isUnanswered, long nowNs) {
    long head = window.head();
    var live = new NeedCollector();
    var backlog = new NeedCollector();
    int open = 0;
    for (long slot : assembler.openSlots()) {
      if (slot < head - LIVE_SLOTS) {
        open += isUnanswered.test(slot) ? 0 : 1;
        assembler.missing(slot, nowNs, backlog);
      } else if (slot <= head || window.isStalled()) {
        assembler.missing(
            slot, slot < head - TURBINE_SLOTS ? nowNs : nowNs - TURBINE_TIMEOUT_NS, live);
      }
    }
    if (backlog.list.size() != backlogSize) {
      backlogSize = backlog.list.size();
      backlogChangedNs = nowNs;
    }
    int limit =
        nowNs - backlogChangedNs >= NO_PROGRESS_TIMEOUT_NS ? MAX_OPEN_SLOTS : OPEN_SLOTS_LIMIT;
    discover(chain, open < limit ? MAX_PROBES : 0, live, nowNs);
    List<BlockRef> blocks = blocksToFetchById(chain, nowNs);
    List<Long> requiredSlots =
        LongStream.concat(
                Stream.concat(live.list.stream(), backlog.list.stream())
                    .mapToLong(RepairPlan.Need::slot),
                blocks.stream().mapToLong(BlockRef::slot))
            .distinct()
            .filter(slot -> chain.isInHole(slot) || assembler.isMissingParent(slot))
            .boxed()
            .toList();
    return new RepairPlan(
        live.list,
        backlog.list,
        blocks,
        Math.max(0, chain.finalizedSlot() < 0 ? head - 1 : chain.finalizedSlot()),
        requiredSlots);
  }

  /// Probes the runs of slots without shreds that lie in a hole of the finalized chain, or that end
  /// in the missing parent of a finished block.
  ///
  /// @param budget the number of old slots that may be probed
  private void discover(ChainProgress chain, int budget, NeedCollector probes, long nowNs) {
    var runEnds = new TreeSet<>(assembler.unseenParents());
    for (ChainProgress.Hole hole : chain.holes()) {
      // Find the last slot of every run in the hole. A slot with shreds may be on an abandoned
      // fork, so the slots before it must be probed too.
      boolean wasSeen = true;
      for (long slot = hole.last().slot(); slot >= hole.firstSlot(); slot--) {
        boolean isSeen = assembler.hasSeen(slot);
        if (wasSeen && !isSeen) {
          runEnds.add(slot);
        }
        wasSeen = isSeen;
      }
    }
    Map<Long, Long> probed = new HashMap<>();
    long remainingBudget = budget;
    boolean maySample = budget > 0;
    long lowerBound = chain.finalizedSlot() < 0 ? window.root() : chain.nextSlot() - 1;
    for (long last : runEnds.headSet(window.head(), true)) {
      long first = last + 1;
      while (first - 1 > lowerBound
          && !assembler.hasSeen(first - 1)
          && !chain.isSettled(first - 1)) {
        first--;
      }
      lowerBound = Math.max(lowerBound, last);
      if (first > last) {
        continue;
      }
      long sinceNs = probedSinceNs.getOrDefault(first, nowNs);
      long timeouts = (nowNs - sinceNs) / NO_PROGRESS_TIMEOUT_NS;
      if (first >= window.head() - LIVE_SLOTS) {
        probes.probe(first, last, 1);
      } else if (timeouts > 0) {
        probed.put(first, sinceNs);
        if (budget > 0) {
          probes.probe(first, last, Math.max(1, last - first));
        }
        if (maySample && last - first > 1) {
          long step = Math.ceilDiv(last - first, MAX_PROBES);
          probes.probe(first + 1 + timeouts % step, last - 1, step);
          maySample = false;
        }
      } else if (remainingBudget > 0) {
        probed.put(first, sinceNs);
        probes.probe(first, Math.min(last, first + remainingBudget - 1), 1);
        remainingBudget -= last - first + 1;
      }
    }
    probedSinceNs = probed;
  }

  /// Returns the finalized blocks to fetch by ID, because requests by shred index cannot complete
  /// them or have taken too long.
  private List<BlockRef> blocksToFetchById(ChainProgress chain, long nowNs) {
    List<BlockRef> blocks = new ArrayList<>();
    Map<BlockRef, Long> open = new HashMap<>();
    for (ChainProgress.Hole hole : chain.holes()) {
      BlockRef block = hole.last();
      if (assembler.hasSeen(block.slot()) && !assembler.hasFinished(block)) {
        long sinceNs = openSinceNs.getOrDefault(block, nowNs);
        open.put(block, sinceNs);
        if (!assembler.canComplete(block.slot()) || nowNs - sinceNs >= FETCH_BY_ID_AFTER_NS) {
          blocks.add(block);
        }
      }
    }
    openSinceNs = open;
    return blocks;
  }
}
