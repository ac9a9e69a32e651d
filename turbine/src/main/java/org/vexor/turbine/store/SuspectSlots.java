package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.base.BoundedMaps;

/// The set of a ledger's slots that may have lost shreds, and so need to be checked. A slot is
/// added if a read finds corrupt records, if it may not have reached the disk, or if another
/// process requests its repair. Bounded and thread-safe.
public final class SuspectSlots {
  private static final int CAPACITY = 65_536;

  private final NavigableSet<Long> slots = new TreeSet<>();
  private final NavigableSet<Long> failed = new TreeSet<>();
  private Set<Long> fetching = Set.of();
  private boolean isRepairEnabled;
  private long additions;

  SuspectSlots() {}

  /// Adds a slot. If the set is full, drops the lowest slot, which peers are least likely to have.
  synchronized void add(long slot) {
    additions++;
    if (!failed.contains(slot) && slots.add(slot) && slots.size() > CAPACITY) {
      slots.removeFirst();
    }
  }

  /// Returns how often a slot has been added.
  synchronized long additions() {
    return additions;
  }

  /// Returns the highest suspect slot, or empty if there is none.
  public synchronized OptionalLong last() {
    return slots.isEmpty() ? OptionalLong.empty() : OptionalLong.of(slots.last());
  }

  /// Returns the lowest suspect slot, or empty if there is none.
  public synchronized OptionalLong first() {
    return slots.isEmpty() ? OptionalLong.empty() : OptionalLong.of(slots.first());
  }

  /// Removes a slot that has been checked.
  public synchronized void remove(long slot) {
    slots.remove(slot);
  }

  /// Removes a slot whose repair has failed, and ignores reports of it until [#forgetFailures].
  public synchronized void giveUp(long slot) {
    slots.remove(slot);
    BoundedMaps.addEvictingLowest(failed, slot, CAPACITY);
  }

  /// Lets the slots that were given up be reported again.
  public synchronized void forgetFailures() {
    failed.clear();
  }

  /// Sets the slots that are being fetched from peers. The first call also marks repair as enabled.
  public synchronized void fetching(Set<Long> current) {
    fetching = Set.copyOf(current);
    isRepairEnabled = true;
  }

  /// Returns whether the slot is being fetched or is waiting to be checked. Always returns false if
  /// repair is disabled.
  synchronized boolean isPending(long slot) {
    return isRepairEnabled && (slots.contains(slot) || fetching.contains(slot));
  }

  /// Returns whether this or a higher slot is being fetched or is waiting to be checked.
  synchronized boolean isAnyPendingFrom(long slot) {
    return slots.ceiling(slot) != null || fetching.stream().anyMatch(each -> each >= slot);
  }

  synchronized boolean isRepairEnabled() {
    return isRepairEnabled;
  }

  /// Writes a repair request for these slots to the ledger directory `store`. The node that writes
  /// the ledger picks it up while it runs, or at its next start.
  public static void request(Path store, Collection<Long> damaged) throws IOException {
    requests(store).write(damaged.stream().mapToLong(Long::longValue).toArray());
  }

  /// Adds the slots of the repair request that [#request] wrote, if any, and deletes the request.
  public void takeRequest(Path store) throws IOException {
    // Rename before reading, so that a request that is written meanwhile is not deleted unread.
    var taken = new IndexFile(store, "repair-taken");
    if (requests(store).exists()) {
      requests(store).renameTo(taken); // replaces an older request that could not be read
    } else if (!taken.exists()) {
      return;
    }
    forgetFailures();
    taken.read().ifPresent(requested -> Arrays.stream(requested).forEach(this::add));
    taken.delete();
  }

  private static IndexFile requests(Path store) {
    return new IndexFile(store, "repair");
  }
}
