package org.vexor.turbine.repair;

import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.IdentifiedBlock;

/// The stored data shreds of one slot, and the id of the block that they form. Not thread-safe.
final class StoredBlock {
  private final long slot;
  private final NavigableMap<Integer, byte[]> shreds = new TreeMap<>();
  private final ShredView view = new ShredView();
  private Optional<IdentifiedBlock> identity = Optional.empty();
  private boolean isIdentityComputed;
  private long bytes;

  StoredBlock(long slot) {
    this.slot = slot;
  }

  /// Adds a data shred of this slot, unless its index is already present.
  void add(byte[] shred) {
    if (view.parse(shred, 0, shred.length) == ShredRefusal.NONE
        && view.isData()
        && shreds.putIfAbsent(view.index(), shred) == null) {
      bytes += shred.length;
    }
  }

  Optional<byte[]> shred(long index) {
    return index > Integer.MAX_VALUE || index < 0
        ? Optional.empty()
        : Optional.ofNullable(shreds.get((int) index));
  }

  Optional<byte[]> highest() {
    return shreds.isEmpty() ? Optional.empty() : Optional.of(shreds.lastEntry().getValue());
  }

  int highestIndex() {
    return shreds.isEmpty() ? -1 : shreds.lastKey();
  }

  /// Returns the parent slot that the shred headers state. There must be at least one shred.
  long parentSlot() {
    byte[] firstShred = shreds.firstEntry().getValue();
    ShredRefusal _ = view.parse(firstShred, 0, firstShred.length);
    return view.parentSlot();
  }

  long bytes() {
    return bytes;
  }

  /// Returns the block's identity, which is computed on the first call. Returns empty if shreds are
  /// missing, or if the block was made under the older Tower consensus.
  Optional<IdentifiedBlock> identity() {
    if (!isIdentityComputed) {
      isIdentityComputed = true;
      identity = IdentifiedBlock.findAll(slot, shreds.values()).stream().findFirst();
    }
    return identity;
  }
}
