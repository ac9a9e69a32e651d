package org.vexor.runtime.finality;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.vexor.runtime.finality.ResumePolicy.Decision;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.tvu.ChainProgress;

/// Emits each finalized block once, in chain order, after the block is complete; or a gap where it
/// stops waiting. A block enters only through [#prove], or as the parent of a block that did. Not
/// thread-safe.
final class FinalizedChain {
  /// How far before the first certificate a new chain may begin.
  private static final long MAX_START_LOOKBACK_SLOTS = 512;

  /// Completion times are kept this long, for the latency of late votes.
  private static final long RETAINED_SLOTS = 64;

  /// Timeouts are paused once no new certificate has arrived for this long: the node itself may be
  /// offline, so missing responses do not show that peers lack a block.
  static final long OFFLINE_AFTER_NS = TimeUnit.SECONDS.toNanos(2);

  /// More gaps than fit into the 512 slots behind the chain for which the TVU accepts shreds.
  private static final int MAX_RECENT_GAPS = 1_024;

  /// Why a block is finalized.
  record Proof(
      FinalBlock.Evidence evidence, long stake, long totalStake, OptionalLong certificateSlot) {
    static final Proof ANCESTOR =
        new Proof(FinalBlock.Evidence.ANCESTOR, 0, 0, OptionalLong.empty());
  }

  private record Link(BlockRef block, Proof proof, long provedNs) {}

  private final CompletedBlocks completed;
  private final ChainLimits limits;
  private final ResumePolicy resumption;
  private final List<ChainListener> listeners;

  /// Finalized blocks that have not been emitted.
  private final NavigableMap<Long, Link> links = new TreeMap<>();

  /// The finalized slots whose blocks are incomplete, each with the value of `onlineNs` at its last
  /// progress.
  private final NavigableMap<Long, Long> missing = new TreeMap<>();

  private List<ChainEntry.Gap> recentGaps = List.of();
  private long firstSlot = -1;
  private long nextSlot = -1;
  private long finalizedSlot = -1;
  private long finalizedNs;
  private long lastNs;
  private long onlineNs;

  /// Whether the chain has resumed, and has not emitted a block yet.
  private boolean isParentUnchecked;

  /// The first certificate of a new chain, until an entry is emitted.
  private Optional<Link> firstCertificate = Optional.empty();

  FinalizedChain(
      CompletedBlocks completed,
      ChainLimits limits,
      ResumePolicy resumption,
      List<ChainListener> listeners,
      long nowNs) {
    this.completed = completed;
    this.limits = limits;
    this.resumption = resumption;
    this.listeners = listeners;
    lastNs = nowNs;
    finalizedNs = nowNs;
  }

  /// Records a complete block.
  void complete(CompletedBlocks.Completed block, long nowNs) {
    long slot = block.block().slot();
    if (slot < nextSlot && !moveStartBackTo(slot, nowNs)) {
      return;
    }
    completed.add(block);
    if (limits.repairs()) {
      missing.tailMap(slot, true).replaceAll((_, _) -> onlineNs);
    }
    Link link = links.get(slot);
    if (link != null) {
      linkAncestors(link.block(), nowNs);
    }
  }

  /// Whether the slot has not been emitted and has no certificate of its own yet.
  boolean needsCertificate(long slot) {
    Link link = links.get(slot);
    return slot >= nextSlot && (link == null || link.proof().equals(Proof.ANCESTOR));
  }

  /// Records a block as finalized, because its certificate was verified or, in a [ClaimedChain],
  /// claimed.
  void prove(BlockRef block, Proof proof, long nowNs) {
    if (!needsCertificate(block.slot())) {
      return;
    }
    Decision decision = hasStarted() ? Decision.RESUME : resumption.decide(block);
    if (decision == Decision.IGNORE) {
      return;
    }
    var certificate = new Link(block, proof, nowNs);
    links.put(block.slot(), certificate);
    linkAncestors(block, nowNs);
    if (block.slot() > finalizedSlot) {
      finalizedSlot = block.slot();
      finalizedNs = nowNs;
    }
    if (!hasStarted()) {
      start(certificate, decision == Decision.RESUME);
    }
  }

  boolean hasStarted() {
    return nextSlot >= 0;
  }

  private void linkAncestors(BlockRef from, long nowNs) {
    BlockRef block = from;
    for (var completedBlock = completed.find(block);
        completedBlock != null;
        completedBlock = completed.find(block)) {
      missing.remove(block.slot());
      block = completedBlock.parent();
      if (block.slot() < nextSlot
          || links.putIfAbsent(block.slot(), new Link(block, Proof.ANCESTOR, nowNs)) != null) {
        return;
      }
    }
    missing.putIfAbsent(block.slot(), onlineNs);
  }

  private void start(Link certificate, boolean resumes) {
    firstSlot =
        resumes
            ? resumption.resumeAfter() + 1
            : Math.min(
                finalizedSlot + 1,
                completed.lowestFrom(links.firstKey() - MAX_START_LOOKBACK_SLOTS));
    isParentUnchecked = resumes;
    advanceTo(firstSlot);
    firstCertificate = resumes ? Optional.empty() : Optional.of(certificate);
  }

  /// Lets a new chain that has emitted nothing begin at a block that completed late. Consumers have
  /// received that block, and would otherwise never learn whether it is finalized.
  ///
  /// @return whether the chain now begins at `slot`
  private boolean moveStartBackTo(long slot, long nowNs) {
    Link certificate = firstCertificate.orElse(null);
    if (certificate == null || slot < certificate.block().slot() - MAX_START_LOOKBACK_SLOTS) {
      return false;
    }
    firstSlot = slot;
    nextSlot = slot;
    links.putIfAbsent(certificate.block().slot(), certificate);
    List.copyOf(links.values()).forEach(link -> linkAncestors(link.block(), nowNs));
    return true;
  }

  /// Emits what is due, at most `limit` entries, and returns how many.
  int emit(int limit, long nowNs) {
    if (!limits.repairs() || nowNs - finalizedNs < OFFLINE_AFTER_NS) {
      onlineNs += Math.min(nowNs - lastNs, OFFLINE_AFTER_NS);
    }
    lastNs = nowNs;
    int count = 0;
    while (count < limit && !links.isEmpty() && emitNext(links.firstEntry().getValue())) {
      count++;
    }
    return count;
  }

  private boolean emitNext(Link link) {
    long slot = link.block().slot();
    CompletedBlocks.Completed completedBlock = completed.find(link.block());
    if (completedBlock != null) {
      if (isParentUnchecked) {
        isParentUnchecked = false;
        resumption.checkParent(completedBlock.parent());
      }
      long afterNs = link.provedNs() - completedBlock.timeNs();
      Proof proof = link.proof();
      var block =
          new FinalBlock(
              link.block(),
              completedBlock.parent().slot(),
              proof.evidence(),
              proof.stake(),
              proof.totalStake(),
              afterNs < 0 ? OptionalLong.empty() : OptionalLong.of(afterNs),
              proof.certificateSlot());
      advanceTo(slot + 1);
      listeners.forEach(listener -> listener.finalized(block));
    } else if (limits.repairs() && slot - nextSlot >= limits.backfillSlots()) {
      gap(slot - limits.backfillSlots(), ChainEntry.Reason.BACKFILL_LIMIT);
    } else if (finalizedSlot - nextSlot > limits.maxLagSlots()) {
      gap(slot, ChainEntry.Reason.BACKFILL_LIMIT);
    } else if (onlineNs - missing.computeIfAbsent(slot, _ -> onlineNs)
        >= limits.timeout().toNanos()) {
      gap(slot, limits.timeoutReason());
    } else {
      return false;
    }
    return true;
  }

  private void gap(long lastSlot, ChainEntry.Reason reason) {
    var gap = new ChainEntry.Gap(nextSlot, lastSlot, reason);
    recentGaps = Stream.concat(Stream.of(gap), recentGaps.stream()).limit(MAX_RECENT_GAPS).toList();
    advanceTo(lastSlot + 1);
    listeners.forEach(listener -> listener.gap(gap));
  }

  private void advanceTo(long slot) {
    nextSlot = slot;
    firstCertificate = Optional.empty();
    links.headMap(slot).clear();
    missing.headMap(slot).clear();
    completed.removeBefore(slot - RETAINED_SLOTS);
  }

  /// The chain's position and its missing blocks.
  ChainProgress progress() {
    if (!hasStarted()) {
      return ChainProgress.UNKNOWN;
    }
    List<ChainProgress.Hole> holes = new ArrayList<>();
    for (long slot : missing.keySet()) {
      Long before = links.lowerKey(slot);
      holes.add(
          new ChainProgress.Hole(
              before == null ? nextSlot : before + 1,
              Objects.requireNonNull(links.get(slot)).block()));
    }
    return new ChainProgress(firstSlot, nextSlot, finalizedSlot, holes, recentGaps);
  }
}
