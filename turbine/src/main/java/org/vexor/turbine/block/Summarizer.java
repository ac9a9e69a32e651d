package org.vexor.turbine.block;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.turbine.block.BlockSummary.Content;
import org.vexor.turbine.erasure.ReedSolomon;
import org.vexor.turbine.fec.FecSet;
import org.vexor.turbine.fec.ShredFate;

/// Builds the [BlockSummary] of a complete or partial slot. Reusable; not thread-safe.
final class Summarizer {
  private final BatchSplitter splitter = new BatchSplitter();
  private final BlockIdentity identity = new BlockIdentity();
  private final BlockDecoder decoder;
  private final boolean skipsEntries;

  Summarizer(BlockChecks checks) {
    this(checks, false);
  }

  private Summarizer(BlockChecks checks, boolean skipsEntries) {
    decoder = new BlockDecoder(checks);
    this.skipsEntries = skipsEntries;
  }

  /// Returns a summarizer that decodes only block markers; see [DecodeQueue].
  static Summarizer ofOutlines() {
    return new Summarizer(BlockChecks.NONE, true);
  }

  /// Decodes the slot's batches and returns its summary.
  ///
  /// @param closed earlier slots, which supply the hash of the parent block's last entry
  BlockSummary summarize(SlotAssembler slot, ClosedSlots closed) {
    List<FecSet> sets = slot.setsInOrder();
    List<BatchSummary> summaries = new ArrayList<>();
    return summarize(slot, decode(slot, sets, closed, summaries), summaries);
  }

  /// Returns the summary of a slot whose batches are decoded. It does not read the shreds.
  BlockSummary summarize(SlotAssembler slot, Content content, List<BatchSummary> summaries) {
    List<FecSet> sets = slot.setsInOrder();
    BlockIdentity.Parent parent = identity.parent(slot, sets, content.components());
    boolean isComplete = slot.isComplete() && !BlockDecoder.isAborted(content.components());
    int recovered = 0;
    int shreds = 0;
    List<SetSummary> setSummaries = new ArrayList<>();
    for (FecSet set : sets) {
      recovered += set.recovered();
      shreds += set.receivedData() + set.receivedCode();
      setSummaries.add(summarize(set));
    }
    return new BlockSummary(
        slot.slot(),
        slot.version(),
        isComplete,
        shreds,
        List.copyOf(setSummaries),
        isChained(sets),
        parent.slot(),
        slot.hasLastIndex(),
        List.copyOf(summaries),
        content,
        recovered,
        slot.fates(ShredFate.DUPLICATE),
        rejected(slot),
        isComplete ? identity.blockId(sets, content.components(), parent) : Optional.empty(),
        parent.blockId());
  }

  /// Completes an outline with the decoded batches. Reads only what no longer changes in a closed
  /// slot, so another thread may call it while the slot is pinned.
  BlockSummary decode(
      BlockSummary outline, SlotAssembler slot, List<FecSet> sets, ClosedSlots closed) {
    List<BatchSummary> summaries = new ArrayList<>();
    Content content = decode(slot, sets, closed, summaries);
    return new BlockSummary(
        outline.slot(),
        outline.shredVersion(),
        outline.complete(),
        outline.shreds(),
        outline.fecSets(),
        outline.chained(),
        outline.parentSlot(),
        outline.lastInSlot(),
        List.copyOf(summaries),
        content,
        outline.recovered(),
        outline.duplicates(),
        outline.rejected(),
        outline.blockId(),
        outline.parentBlockId());
  }

  private Content decode(
      SlotAssembler slot, List<FecSet> sets, ClosedSlots closed, List<BatchSummary> summaries) {
    decoder.begin(
        parentLastHash(slot, List.of(), closed),
        closed,
        skipsEntries ? 0 : splitter.countBeforeUpdateParent(sets));
    splitter.forEachBatch(
        sets,
        decoder::gap,
        (index, bytes, length) ->
            summaries.add(
                length == BatchSplitter.SKIPPED
                    ? decoder.skip(index)
                    : decoder.batch(index, bytes, length)),
        skipsEntries);
    return decoder.finish(slot.isComplete());
  }

  /// Returns the hash at which proof of history starts after the last marker in `components`.
  static Optional<Hash> parentLastHash(
      SlotAssembler slot, List<BlockComponent> components, ClosedSlots closed) {
    for (BlockComponent component : components.reversed()) {
      if (component instanceof BlockComponent.Header(long parent, Hash id)) {
        return closed.lastHash(parent, id);
      }
      if (component instanceof BlockComponent.UpdateParent(long parent, Hash id)) {
        return closed.lastHash(parent, id);
      }
    }
    return slot.parentOffset() > 0
        ? closed.lastHash(slot.slot() - slot.parentOffset())
        : Optional.empty();
  }

  private static SetSummary summarize(FecSet set) {
    return new SetSummary(
        set.fecSetIndex(),
        Hash.of(set.root()),
        set.isChained() ? Optional.of(Hash.of(set.chainedRoot())) : Optional.empty(),
        set.receivedData(),
        set.receivedCode(),
        set.isResigned(),
        set.state() == FecSet.State.DISCARDED);
  }

  /// Returns false if an FEC set carries a chained Merkle root that differs from the root of the
  /// set directly before it. Sets with a gap between them are not compared.
  private static boolean isChained(List<FecSet> sets) {
    for (int i = 1; i < sets.size(); i++) {
      FecSet previous = sets.get(i - 1);
      FecSet set = sets.get(i);
      int distance = set.fecSetIndex() - previous.fecSetIndex();
      boolean isAdjacent =
          previous.dataCount() < 0
              ? distance <= ReedSolomon.MAX_DATA && previous.hasData(distance - 1)
              : distance == previous.dataCount();
      if (isAdjacent && set.isChained() && !Arrays.equals(set.chainedRoot(), previous.root())) {
        return false;
      }
    }
    return true;
  }

  /// Returns the nonzero counts of dropped shreds, by reason.
  private static Map<ShredFate, Integer> rejected(SlotAssembler slot) {
    Map<ShredFate, Integer> rejected = new EnumMap<>(ShredFate.class);
    for (ShredFate fate : ShredFate.values()) {
      if (fate.isDropped() && slot.fates(fate) > 0) {
        rejected.put(fate, slot.fates(fate));
      }
    }
    return Map.copyOf(rejected);
  }
}
