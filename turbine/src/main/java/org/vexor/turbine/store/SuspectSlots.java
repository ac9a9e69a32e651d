package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/// The slots of a store that may have lost shreds: a read found corrupt records, the slot was never
/// synced, or another process asked for a repair. Bounded and thread-safe.
public final class SuspectSlots {
  private static final int CAPACITY = 65_536;

  private final NavigableSet<Long> slots = new TreeSet<>();
  private Set<Long> fetching = Set.of();
  private boolean hasRepair;

  SuspectSlots() {}

  /// When full, drops the oldest slot, which peers are least likely to have.
  synchronized void add(long slot) {
    if (slots.add(slot) && slots.size() > CAPACITY) {
      slots.removeFirst();
    }
  }

  /// The highest slot.
  public synchronized OptionalLong last() {
    return slots.isEmpty() ? OptionalLong.empty() : OptionalLong.of(slots.last());
  }

  /// Removes a slot that has been checked.
  public synchronized void remove(long slot) {
    slots.remove(slot);
  }

  /// Sets the slots that are being fetched from peers.
  public synchronized void fetching(Set<Long> current) {
    fetching = Set.copyOf(current);
    hasRepair = true;
  }

  /// Whether the slot is being fetched or is queued for that; always false if repair is off.
  synchronized boolean isPending(long slot) {
    return hasRepair && (slots.contains(slot) || fetching.contains(slot));
  }

  /// Asks the node that writes a store, now or at its next start, to repair these slots.
  public static void request(Path store, Collection<Long> damaged) throws IOException {
    requests(store).write(damaged.stream().mapToLong(Long::longValue).toArray());
  }

  /// Adds the slots of a pending [#request].
  public void takeRequest(Path store) throws IOException {
    IndexFile file = requests(store);
    long[] requested = file.read().orElse(null);
    if (requested != null) {
      file.delete();
      for (long slot : requested) {
        add(slot);
      }
    }
  }

  private static IndexFile requests(Path store) {
    return new IndexFile(store, "repair");
  }
}
