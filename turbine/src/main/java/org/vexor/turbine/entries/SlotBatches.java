package org.vexor.turbine.entries;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;

/// The data shreds of one slot, until the batch of each is whole. One owner.
final class SlotBatches {
  private static final int UNKNOWN = -1;
  private static final int MOST_SPARE = 256;

  private final long slot;
  private final EntryListener listener;

  /// Room for shreds that was used before: memory that the processor still has at hand.
  private final ArrayDeque<byte[]> spare;

  /// Of batches that are not told yet; by index.
  private byte[][] shreds = new byte[64][];

  private final BitSet here = new BitSet();

  /// Indexes that end a batch.
  private final BitSet ends = new BitSet();

  private int heldBytes;
  private int told;
  private int voidBefore;
  private int lastIndex = UNKNOWN;
  private Optional<Hash> blockId = Optional.empty();
  private boolean isClosed;
  private boolean isFinished;

  /// @param spare of all slots of one thread
  SlotBatches(long slot, EntryListener listener, ArrayDeque<byte[]> spare) {
    this.slot = slot;
    this.listener = listener;
    this.spare = spare;
  }

  /// Takes a shred, and tells of each batch that is whole with it.
  void add(ShredView shred, Deshredder deshredder, EntryBatchReader reader) {
    int index = shred.index();
    if (isClosed || here.get(index)) {
      return;
    }
    if (index >= shreds.length) {
      shreds = Arrays.copyOf(shreds, Math.max(index + 1, 2 * shreds.length));
    }
    byte[] room = spare.isEmpty() ? new byte[ShredLayout.MAX_SHRED_BYTES] : spare.pop();
    System.arraycopy(shred.bytes(), shred.base(), room, 0, shred.length());
    shreds[index] = room;
    heldBytes += room.length;
    here.set(index);
    if (shred.isDataComplete()) {
      ends.set(index);
    }
    tellIfWhole(index, deshredder, reader);
    if (shred.isDataComplete() && here.get(index + 1)) {
      tellIfWhole(index + 1, deshredder, reader); // where it begins was not known before
    }
    closeIfAllTold();
  }

  private void tellIfWhole(int index, Deshredder deshredder, EntryBatchReader reader) {
    int first = index == 0 ? 0 : ends.previousSetBit(index - 1) + 1;
    int last = ends.nextSetBit(index);
    if (last < 0 || here.nextClearBit(first) <= last || shreds[last] == null) {
      return;
    }
    deshredder.clear();
    for (int at = first; at <= last; at++) {
      heldBytes -= shreds[at].length;
      boolean _ = deshredder.add(shreds[at], 0);
      if (spare.size() < MOST_SPARE) {
        spare.push(shreds[at]);
      }
      shreds[at] = null;
    }
    told += last - first + 1;
    if (first >= voidBefore) {
      tell(first, last, deshredder.bytes(), deshredder.length(), reader);
    }
  }

  private void tell(int first, int last, byte[] bytes, int length, EntryBatchReader reader) {
    EntryRefusal _ = reader.wrap(bytes, 0, length);
    if (reader.isBlockMarker()) {
      BlockComponent marker = BlockComponent.readMarker(bytes, 0, length);
      listener.marker(slot, first, last, marker);
      if (marker instanceof UpdateParent) {
        voidBefore = first;
        listener.voided(slot, first);
      }
      return;
    }
    while (reader.nextEntry()) {}
    if (reader.refusal() == EntryRefusal.NONE) {
      listener.entries(slot, first, last, bytes, reader.consumedBytes());
    } else {
      listener.marker(slot, first, last, new BlockComponent.Refused(reader.refusal()));
    }
  }

  /// The block is whole; its last shred may still be on its way to here.
  void finished(int last, Optional<Hash> id) {
    lastIndex = last;
    blockId = id;
    closeIfAllTold();
  }

  private void closeIfAllTold() {
    if (!isClosed && lastIndex != UNKNOWN && told > lastIndex) {
      close();
      isFinished = true;
      listener.finished(slot, blockId);
    }
  }

  /// Nothing more is told of the slot.
  void abandon() {
    if (!isClosed) {
      close();
      listener.abandoned(slot);
    }
  }

  /// Another block takes the place of this one.
  void replace(Hash by) {
    if (told > 0) {
      listener.replaced(slot, by);
    }
    close();
  }

  private void close() {
    isClosed = true;
    shreds = new byte[0][];
    heldBytes = 0;
  }

  boolean isClosed() {
    return isClosed;
  }

  /// The id of the block, zero if it has none, once the listener has all of it.
  Optional<Hash> delivered() {
    return isFinished ? Optional.of(blockId.orElse(Hash.ZERO)) : Optional.empty();
  }

  int heldBytes() {
    return heldBytes;
  }
}
