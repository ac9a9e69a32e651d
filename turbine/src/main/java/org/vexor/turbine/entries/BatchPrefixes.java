package org.vexor.turbine.entries;

import static org.vexor.turbine.shred.ShredLayout.DATA_HEADER_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.turbine.shred.ShredView;

/// Reads the entries in the first, consecutive shreds of each incomplete batch of one slot. These
/// are a *piece* of the batch. Not thread-safe.
///
/// A batch starts after a shred that has the `DATA_COMPLETE` flag. While that shred is missing, two
/// other facts prove that its FEC set ends a batch:
///
/// - The batch has been read to its last entry, so the rest of the set is padding.
/// - A data shred of the set is not full. Leaders pad a set within a batch only before a resigned
///   set, so a resigned set always waits for the flag.
///
/// The contents of a set prove nothing. It can begin inside a transaction, whose data can imitate
/// any entries, including their hash chain.
final class BatchPrefixes {
  /// The maximum size of a piece, which bounds the work of parsing an incomplete entry again. A
  /// larger entry, and those after it, wait for the whole batch.
  static final int MAX_PIECE_BYTES = 128 * 1024;

  /// The size of an entry without transactions.
  private static final int MIN_ENTRY_BYTES = 48;

  /// More entries than fit into a block.
  private static final int MAX_ENTRIES = 1 << 20;

  /// How far one batch has been read.
  private static final class Prefix {
    final int firstIndex;

    /// The next entry begins at `offset` in the payload of the shred with this index.
    int index;

    int offset = Long.BYTES;

    /// The index of the first shred that has not been examined.
    int endIndex;

    /// The number of unread entries; 0 if no more of them can be read.
    int entriesLeft;

    int deliveredEntries;

    Prefix(int firstIndex, long entries) {
      this.firstIndex = firstIndex;
      index = firstIndex;
      endIndex = firstIndex;
      entriesLeft = entries > 0 && entries <= MAX_ENTRIES ? (int) entries : 0;
    }
  }

  private final long slot;
  private final LiveBlocks blocks;
  private final ShredView shred = new ShredView();
  private final EntryBatchReader reader = new EntryBatchReader();
  private final NavigableMap<Integer, Prefix> prefixes = new TreeMap<>();

  /// The indexes at which a batch starts, according to a flag or to one of the other two proofs.
  private final BitSet starts = new BitSet();

  private final BitSet flaggedStarts = new BitSet();
  private boolean hasNewShreds;
  private boolean hasDelivered;

  BatchPrefixes(long slot, LiveBlocks blocks) {
    this.slot = slot;
    this.blocks = blocks;
    starts.set(0);
    flaggedStarts.set(0);
  }

  /// Returns whether the shred proves that its FEC set is the last one of a batch.
  static boolean provesEnd(ShredView shred) {
    return shred.isDataComplete() || shred.size() < shred.bodyEnd();
  }

  /// Records the arrival of a data shred.
  void add(ShredView added) {
    hasNewShreds = true;
    if (added.isDataComplete()) {
      starts.set(added.index() + 1);
      flaggedStarts.set(added.index() + 1);
    } else if (provesEnd(added)) {
      starts.set(added.fecSetIndex() + SET_SHREDS);
    }
  }

  /// Forgets a complete batch.
  ///
  /// @return false if a piece began inside it, because its leader padded it in the middle
  boolean remove(int firstIndex, int lastIndex) {
    boolean isConsistent = true;
    var within = prefixes.subMap(firstIndex, true, lastIndex, true);
    for (Prefix prefix : within.values()) {
      isConsistent &= prefix.firstIndex == firstIndex || prefix.deliveredEntries == 0;
    }
    within.clear();
    return isConsistent;
  }

  /// Returns whether a piece of the batch that starts at this index has been emitted.
  boolean hasPieces(int firstIndex) {
    Prefix prefix = prefixes.get(firstIndex);
    return prefix != null && prefix.deliveredEntries > 0;
  }

  /// Returns whether a piece has been emitted.
  boolean hasDelivered() {
    return hasDelivered;
  }

  /// Emits the entries that have become readable.
  ///
  /// @param shreds the data shreds of incomplete batches, by index
  /// @param fromIndex batches that start before this index are ignored
  /// @param buffer scratch space of [#MAX_PIECE_BYTES]
  void read(byte[][] shreds, int fromIndex, byte[] buffer) {
    if (!hasNewShreds) {
      return;
    }
    hasNewShreds = false;
    for (int first = starts.nextSetBit(fromIndex);
        first >= 0;
        first = starts.nextSetBit(first + 1)) {
      if (select(shreds, first) && (flaggedStarts.get(first) || mayLackFlag(shreds, first))) {
        Prefix prefix = prefixes.computeIfAbsent(first, index -> new Prefix(index, entryCount()));
        while (prefix.entriesLeft > 0 && select(shreds, prefix.endIndex)) {
          readPiece(prefix, shreds, buffer);
        }
      }
    }
  }

  /// Returns whether the selected shred can start a batch without a flag in the previous one.
  private boolean mayLackFlag(byte[][] shreds, int index) {
    return shreds[index - 1] == null && shred.fecSetIndex() == index && !shred.isResigned();
  }

  /// Returns the number of entries of the batch that the selected shred starts, or 0.
  private long entryCount() {
    return shred.payloadBytes() < Long.BYTES ? 0 : shred.longAt(DATA_HEADER_BYTES);
  }

  /// Makes `shred` a view of the shred with this index, and returns false if it is missing.
  private boolean select(byte[][] shreds, int index) {
    if (index >= shreds.length || shreds[index] == null) {
      return false;
    }
    var _ = shred.parse(shreds[index], 0, shreds[index].length);
    return true;
  }

  private void readPiece(Prefix prefix, byte[][] shreds, byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    int examinedEnd = prefix.endIndex;
    boolean isBatchEnd = copyUnread(prefix, shreds, buffer);
    int count = 0;
    int length = 0;
    buffer.putLong(
        0, Math.min(prefix.entriesLeft, (buffer.position() - Long.BYTES) / MIN_ENTRY_BYTES));
    var _ = reader.wrap(bytes, 0, buffer.position());
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {}
      if (reader.refusal() == EntryRefusal.NONE) {
        count++;
        length = reader.consumedBytes();
      }
    }
    if (count > 0) {
      buffer.putLong(0, count);
      deliver(prefix, shreds, bytes, length, count);
    }
    // Without a new shred, the buffer is too small for the next entry, or shreds were evicted.
    if (isBatchEnd || (count == 0 && prefix.endIndex <= examinedEnd)) {
      prefix.entriesLeft = 0;
    }
  }

  /// Copies as many unread bytes as possible to the buffer, after room for a count. Returns whether
  /// they reach the end of the batch.
  private boolean copyUnread(Prefix prefix, byte[][] shreds, ByteBuffer buffer) {
    buffer.position(Long.BYTES);
    int offset = prefix.offset;
    prefix.endIndex = prefix.index;
    while (select(shreds, prefix.endIndex) && shred.payloadBytes() <= buffer.remaining()) {
      buffer.put(shred.bytes(), DATA_HEADER_BYTES + offset, shred.payloadBytes() - offset);
      offset = 0;
      prefix.endIndex++;
      if (shred.isDataComplete()) {
        return true;
      }
    }
    return false;
  }

  private void deliver(Prefix prefix, byte[][] shreds, byte[] bytes, int length, int count) {
    prefix.offset += length - Long.BYTES;
    while (select(shreds, prefix.index) && prefix.offset > shred.payloadBytes()) {
      prefix.offset -= shred.payloadBytes();
      prefix.index++;
    }
    int nextSet = shred.fecSetIndex() + SET_SHREDS;
    prefix.entriesLeft -= count;
    if (prefix.entriesLeft == 0) {
      starts.set(nextSet);
    }
    hasDelivered = true;
    blocks.piece(slot, prefix.firstIndex, nextSet - 1, prefix.deliveredEntries, bytes, length);
    prefix.deliveredEntries += count;
  }
}
