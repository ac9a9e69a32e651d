package org.vexor.serve.stream.geyser;

import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Delays the block meta updates of one call until those of their parents have been sent. A client
/// that resumes from its last block meta then does not skip an earlier block that was still being
/// repaired when it lost the connection. Not thread-safe.
final class BlockMetaOrder {
  /// The maximum size of `held` and of `sentSlots`. Beyond it, the oldest update is sent although
  /// its parent is missing.
  private static final int MAX_SLOTS = 1_024;

  private record Held(long parent, Runnable send) {}

  private final NavigableMap<Long, Held> held = new TreeMap<>();
  private final NavigableSet<Long> sentSlots = new TreeSet<>();

  /// No block up to this slot is awaited: the last finalized slot, or the parent of the call's
  /// first block. Negative until one of them is known.
  private long settledSlot = -1;

  /// Runs `send` now, or once the block's parent has been sent or settled.
  void add(long slot, long parent, Runnable send) {
    if (settledSlot < 0) {
      settledSlot = parent;
    }
    held.put(slot, new Held(parent, send));
    release();
  }

  void onFinalized(long slot) {
    settledSlot = Math.max(settledSlot, slot);
    release();
  }

  /// Discards the update of a retracted block.
  void onDead(long slot) {
    held.remove(slot);
    sentSlots.remove(slot);
  }

  /// Whether an update is waiting for its parent.
  boolean isWaiting() {
    return !held.isEmpty();
  }

  private void release() {
    for (var entries = held.entrySet().iterator(); entries.hasNext(); ) {
      var entry = entries.next();
      long parent = entry.getValue().parent();
      if (parent <= settledSlot || sentSlots.contains(parent) || held.size() > MAX_SLOTS) {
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
