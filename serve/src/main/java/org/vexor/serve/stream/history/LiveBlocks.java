package org.vexor.serve.stream.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// The blocks that are arriving, and the last few complete ones.
public final class LiveBlocks implements EntryListener {
  public static final String ABANDONED = "abandoned: the block is incomplete, invalid or skipped";
  public static final String REPLACED = "validators agreed on another block, which comes next: ";

  /// About three seconds of mainnet, so that a block is usually still here when it is finalized.
  private static final long MAX_BYTES = 8 << 20;

  private static final int MAX_SLOTS = 1_024;
  private static final int GENERATION_BITS = 8;

  private final List<BlockEvents> listeners = new ArrayList<>();
  private final NavigableMap<Long, StreamBlock> open = new TreeMap<>();
  private final NavigableMap<Long, StreamBlock> complete = new TreeMap<>();
  private final NavigableMap<Long, Integer> generations = new TreeMap<>();
  private final NavigableSet<Long> invalid = new java.util.concurrent.ConcurrentSkipListSet<>();
  private long completeBytes;
  private volatile long newestSlot = -1;
  private volatile long finalizedSlot = -1;

  public void subscribe(BlockEvents listener) {
    listeners.add(listener);
  }

  /// Notes a wrong proof of history, before the block is finished. Thread-safe.
  public void invalid(long slot) {
    invalid.add(slot);
    if (invalid.size() > MAX_SLOTS) {
      invalid.pollFirst();
    }
  }

  @Override
  public void started(long slot, long parentSlot) {
    var block = new StreamBlock(slot, parentSlot);
    open.put(slot, block);
    if (slot > newestSlot) {
      newestSlot = slot;
    }
    listeners.forEach(listener -> listener.started(block));
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    StreamBlock block = Objects.requireNonNull(open.get(slot));
    int released = block.batches().size();
    block.add(firstIndex, lastIndex, Arrays.copyOf(bytes, length));
    release(block, released);
  }

  @Override
  public void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {
    StreamBlock block = Objects.requireNonNull(open.get(slot));
    int released = block.batches().size();
    block.add(firstIndex, lastIndex, component);
    if (component instanceof UpdateParent update) {
      long cleared = bankId(slot);
      nextGeneration(slot);
      listeners.forEach(listener -> listener.parentUpdated(block, update, cleared));
      released = 0;
    }
    release(block, released);
  }

  private void release(StreamBlock block, int from) {
    for (StreamBlock.Batch batch : block.batches().subList(from, block.batches().size())) {
      listeners.forEach(listener -> listener.batch(block, batch));
    }
  }

  @Override
  public void voided(long slot, int beforeIndex) {} // handled with its marker

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    StreamBlock block = Objects.requireNonNull(open.get(slot));
    remove(slot);
    block.complete(blockId, !invalid.remove(slot));
    complete.put(slot, block);
    completeBytes += block.bytes();
    while (complete.size() > 1 && (completeBytes > MAX_BYTES || complete.size() > MAX_SLOTS)) {
      remove(complete.firstKey());
    }
    listeners.forEach(listener -> listener.completed(block));
  }

  private void remove(long slot) {
    open.remove(slot);
    StreamBlock block = complete.remove(slot);
    completeBytes -= block == null ? 0 : block.bytes();
  }

  @Override
  public void abandoned(long slot) {
    dead(slot, ABANDONED);
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    dead(slot, REPLACED + blockId);
    nextGeneration(slot);
  }

  private void dead(long slot, String reason) {
    remove(slot);
    listeners.forEach(listener -> listener.dead(slot, reason));
  }

  private void nextGeneration(long slot) {
    generations.merge(slot, 1, Integer::sum);
    if (generations.size() > MAX_SLOTS) {
      generations.pollFirstEntry();
    }
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    finalizedSlot = slot;
    listeners.forEach(listener -> listener.finalized(slot));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    finalizedSlot = gap.lastSlot();
    listeners.forEach(listener -> listener.gap(gap));
  }

  /// Distinguishes the blocks of a slot within this process.
  public long bankId(long slot) {
    return (slot << GENERATION_BITS) + generations.getOrDefault(slot, 0);
  }

  /// The blocks that are arriving, by slot. Do not modify.
  public NavigableMap<Long, StreamBlock> open() {
    return open;
  }

  /// Recent complete blocks, by slot. Do not modify.
  public NavigableMap<Long, StreamBlock> complete() {
    return complete;
  }

  /// The highest slot received in this run; negative before the first. Thread-safe.
  public long newestSlot() {
    return newestSlot;
  }

  /// The end of the finalized chain in this run; negative before its first entry. Thread-safe.
  public long finalizedSlot() {
    return finalizedSlot;
  }
}
