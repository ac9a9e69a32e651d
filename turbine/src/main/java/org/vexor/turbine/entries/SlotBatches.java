package org.vexor.turbine.entries;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// Buffers the data shreds of one slot, and passes each entry batch to an [EntryListener] as soon
/// as all its shreds are present. [BatchPrefixes] reads the incomplete ones. Not thread-safe.
final class SlotBatches {
  /// How the slot was closed, as reported to the listener.
  sealed interface Outcome {
    /// The listener has received the whole block. `blockId` is zero for a block without an ID.
    record Delivered(Hash blockId) implements Outcome {}

    record Abandoned() implements Outcome {}

    /// The slot was reported to the listener as a gap in the stream.
    record Lost() implements Outcome {}
  }

  private static final int UNKNOWN = -1;
  private static final int MAX_POOLED_BUFFERS = 256;

  /// Whether shreds of this slot were dropped, here or before they reached this object.
  boolean hasDrops;

  private final long slot;
  private final EntryListener listener;
  private final BatchPrefixes prefixes;

  /// A stack of free shred buffers. The most recently used one is likely still in the CPU cache.
  private final ArrayDeque<byte[]> bufferPool;

  /// Shreds of incomplete batches, by index.
  private byte[][] shreds = new byte[64][];

  private final BitSet received = new BitSet();

  /// The indexes of the shreds that end a batch.
  private final BitSet batchEnds = new BitSet();

  private int heldBytes;
  private int emittedShreds;

  /// The index of the last `UpdateParent` marker, which discards all batches before it, or 0.
  private int firstValidIndex;

  /// The index of the first shred of the last batch that could not be parsed.
  private int lastUnreadableIndex = UNKNOWN;

  private int lastIndex = UNKNOWN;
  private Optional<Hash> blockId = Optional.empty();
  private @Nullable Outcome outcome;

  /// Creates an open slot without shreds.
  ///
  /// @param bufferPool free shred buffers, shared by all slots that this thread handles
  SlotBatches(long slot, EntryListener listener, ArrayDeque<byte[]> bufferPool) {
    this.slot = slot;
    this.listener = listener;
    this.bufferPool = bufferPool;
    prefixes = new BatchPrefixes(slot, listener);
  }

  /// Adds a shred, and emits the batches that it completes.
  void add(ShredView shred, Deshredder deshredder, EntryBatchReader reader) {
    int index = shred.index();
    if (outcome != null || received.get(index)) {
      return;
    }
    if (index >= shreds.length) {
      shreds = Arrays.copyOf(shreds, Math.max(index + 1, 2 * shreds.length));
    }
    byte[] buffer = bufferPool.isEmpty() ? new byte[ShredLayout.MAX_SHRED_BYTES] : bufferPool.pop();
    System.arraycopy(shred.bytes(), shred.base(), buffer, 0, shred.length());
    shreds[index] = buffer;
    heldBytes += buffer.length;
    received.set(index);
    prefixes.add(shred);
    if (shred.isDataComplete()) {
      batchEnds.set(index);
    }
    emitIfComplete(index, deshredder, reader);
    if (outcome == null && shred.isDataComplete() && received.get(index + 1)) {
      emitIfComplete(index + 1, deshredder, reader); // only now is the next batch's start known
    }
    closeIfComplete();
  }

  private void emitIfComplete(int index, Deshredder deshredder, EntryBatchReader reader) {
    int first = index == 0 ? 0 : batchEnds.previousSetBit(index - 1) + 1;
    int last = batchEnds.nextSetBit(index);
    if (last < 0 || received.nextClearBit(first) <= last || shreds[last] == null) {
      return;
    }
    deshredder.clear();
    for (int shredIndex = first; shredIndex <= last; shredIndex++) {
      heldBytes -= shreds[shredIndex].length;
      boolean _ = deshredder.add(shreds[shredIndex], 0);
      if (bufferPool.size() < MAX_POOLED_BUFFERS) {
        bufferPool.push(shreds[shredIndex]);
      }
      shreds[shredIndex] = null;
    }
    emittedShreds += last - first + 1;
    boolean arePiecesValid = prefixes.remove(first, last);
    if (first < firstValidIndex) {
      return;
    }
    if (arePiecesValid) {
      emit(first, last, deshredder.bytes(), deshredder.length(), reader);
    } else {
      closeAsGap(ChainEntry.Reason.UNREADABLE);
    }
  }

  /// Emits the entries of incomplete batches that have become readable since the last call.
  void emitPieces(byte[] buffer) {
    prefixes.read(shreds, firstValidIndex, buffer);
  }

  private void emit(int first, int last, byte[] bytes, int length, EntryBatchReader reader) {
    EntryRefusal _ = reader.wrap(bytes, 0, length);
    if (reader.isBlockMarker()) {
      marker(first, last, BlockComponent.readMarker(bytes, 0, length));
      return;
    }
    while (reader.nextEntry()) {}
    if (reader.refusal() == EntryRefusal.NONE) {
      listener.entries(slot, first, last, bytes, reader.consumedBytes());
    } else {
      marker(first, last, new BlockComponent.Refused(reader.refusal()));
    }
  }

  private void marker(int first, int last, BlockComponent marker) {
    listener.marker(slot, first, last, marker);
    if (marker instanceof UpdateParent) {
      firstValidIndex = first;
      listener.voided(slot, first);
    } else if (marker instanceof BlockComponent.Refused) {
      lastUnreadableIndex = Math.max(lastUnreadableIndex, first);
    }
  }

  /// Records the index of the block's last shred and the block's ID, once the block assembler has
  /// completed the block. The last shred may be added after this call.
  void finished(int last, Optional<Hash> id) {
    lastIndex = last;
    blockId = id;
    closeIfComplete();
  }

  /// Returns the block's ID; empty before [#finished], and for a block without an ID.
  Optional<Hash> blockId() {
    return blockId;
  }

  boolean isEndKnown() {
    return lastIndex != UNKNOWN;
  }

  private void closeIfComplete() {
    if (outcome != null || !isEndKnown() || emittedShreds <= lastIndex) {
      return;
    }
    if (lastUnreadableIndex >= firstValidIndex) {
      closeAsGap(ChainEntry.Reason.UNREADABLE);
    } else {
      close(new Outcome.Delivered(blockId.orElse(Hash.ZERO)));
      listener.finished(slot, blockId);
    }
  }

  /// Frees the shreds of incomplete batches. They can be added again.
  void dropHeldShreds() {
    for (int index = 0; index < shreds.length; index++) {
      if (shreds[index] != null) {
        shreds[index] = null;
        received.clear(index);
      }
    }
    heldBytes = 0;
    hasDrops = true;
  }

  void abandon() {
    close(new Outcome.Abandoned());
    listener.abandoned(slot);
  }

  void abort() {
    close(new Outcome.Abandoned());
    listener.aborted(slot);
  }

  /// Closes the slot, notifies the listener to discard its batches, and reports it as a gap.
  void closeAsGap(ChainEntry.Reason reason) {
    close(new Outcome.Lost());
    listener.abandoned(slot);
    listener.gap(new ChainEntry.Gap(slot, slot, reason));
  }

  /// Closes the slot because the block with ID `replacementId` replaces it. The listener is
  /// notified only if a batch has been completed, or a piece of one emitted.
  void replace(Hash replacementId) {
    if (emittedShreds > 0 || prefixes.hasDelivered()) {
      listener.replaced(slot, replacementId);
    }
    close(new Outcome.Abandoned());
  }

  private void close(Outcome result) {
    outcome = result;
    shreds = new byte[0][];
    heldBytes = 0;
  }

  /// Returns how the slot was closed, or null while it is open.
  @Nullable Outcome outcome() {
    return outcome;
  }

  /// Returns the size of the buffers that hold shreds of incomplete batches.
  int heldBytes() {
    return heldBytes;
  }
}
