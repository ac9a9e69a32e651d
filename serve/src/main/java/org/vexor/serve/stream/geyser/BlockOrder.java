package org.vexor.serve.stream.geyser;

import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.vexor.turbine.entries.StreamEvent;

/// Delays the updates that end a block until those of its parent have been sent, since Agave
/// replays parents first. Clients discard a parent that ends after its child, or resume after it.
/// There is one instance for each call. Not thread-safe.
final class BlockOrder {
  /// The maximum size of `held` and of `sentSlots`. Beyond it, the oldest block ends although its
  /// parent is missing.
  private static final int MAX_SLOTS = 1_024;

  /// The limit under Tower consensus, where nothing retracts the blocks of a dead fork. It exceeds
  /// the number of blocks that normally pass until a lost parent is reported as a gap.
  private static final int MAX_TOWER_SLOTS = 128;

  private record Held(long parent, Runnable send) {}

  private final NavigableMap<Long, Held> held = new TreeMap<>();
  private final NavigableSet<Long> sentSlots = new TreeSet<>();

  /// No block up to this slot is awaited: it is finalized, or precedes the call's first block.
  private long settledSlot;

  private int maxHeld = MAX_SLOTS;

  /// @param settledSlot the last slot before the call's start; negative if it is unknown
  BlockOrder(long settledSlot) {
    this.settledSlot = settledSlot;
  }

  /// Records a block that was complete before the call's start.
  void skip(long slot) {
    sentSlots.add(slot);
  }

  /// Runs `send` now, or once the block's parent has ended or is settled.
  void add(StreamEvent.Completed block, Runnable send) {
    if (settledSlot < 0) {
      settledSlot = block.parent();
    }
    maxHeld = block.parentId().isPresent() ? MAX_SLOTS : MAX_TOWER_SLOTS;
    held.put(block.slot(), new Held(block.parent(), send));
    release();
  }

  void onFinalized(long slot) {
    settledSlot = Math.max(settledSlot, slot);
    release();
  }

  /// Stops waiting for the slots of a gap that has been reported.
  void onGap(long firstSlot, long lastSlot) {
    held.remove(lastSlot); // the gap's SLOT_DEAD retracts it
    for (long slot = Math.max(firstSlot, lastSlot - MAX_SLOTS); slot <= lastSlot; slot++) {
      sentSlots.add(slot);
    }
    release();
  }

  /// Discards the updates of a retracted block.
  void onDead(long slot) {
    held.remove(slot);
    sentSlots.remove(slot);
  }

  private void release() {
    for (var entries = held.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      long parent = entry.getValue().parent();
      if (parent <= settledSlot || sentSlots.contains(parent) || held.size() > maxHeld) {
        entry.getValue().send().run();
        sentSlots.add(entry.getKey());
        entries.remove();
      }
    }
    while (sentSlots.size() > MAX_SLOTS) {
      sentSlots.pollFirst();
    }
  }
}
