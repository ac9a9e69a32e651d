package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.HEADER_BYTES;
import static org.vexor.turbine.store.SegmentFormat.INDEX_ENTRY_BYTES;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The index of one segment file: for each slot, in ascending order, where its records lie in the
/// file and how many shreds it has. The entries are kept in the on-disk layout that [SegmentFormat]
/// describes. Thread-safe.
final class SlotIndex {
  private static final int FIRST_RECORD_OFFSET = 8;
  private static final int END_OFFSET = 12;
  private static final int SHRED_COUNT_OFFSET = 16;

  private ByteBuffer entries;
  private int size;

  SlotIndex() {
    this(new byte[0]);
  }

  private SlotIndex(byte[] bytes) {
    entries = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    size = bytes.length / INDEX_ENTRY_BYTES;
  }

  /// Parses the body of an index record. Returns empty if the slots are not sorted, or if an offset
  /// lies outside the segment's shred records, which end at `recordsEnd`.
  static Optional<SlotIndex> parse(byte[] bytes, long recordsEnd) {
    var index = new SlotIndex(bytes);
    for (int i = 0; i < index.size; i++) {
      SlotRange range = index.get(i);
      if (range.first() < HEADER_BYTES
          || range.end() < range.first()
          || range.end() > recordsEnd
          || (i > 0 && range.slot() <= index.slot(i - 1))) {
        return Optional.empty();
      }
    }
    return Optional.of(index);
  }

  /// Adds a shred record, which must lie after all records added before. Returns whether it is the
  /// first record of its slot.
  synchronized boolean add(long slot, int recordStart, int recordEnd) {
    int position = ceilingPosition(slot);
    int entryOffset = position * INDEX_ENTRY_BYTES;
    boolean isNew = position == size || slot(position) != slot;
    if (isNew) {
      int usedBytes = size++ * INDEX_ENTRY_BYTES;
      if (usedBytes + INDEX_ENTRY_BYTES > entries.capacity()) {
        byte[] larger = Arrays.copyOf(entries.array(), 2 * size * INDEX_ENTRY_BYTES);
        entries = ByteBuffer.wrap(larger).order(ByteOrder.LITTLE_ENDIAN);
      }
      System.arraycopy(
          entries.array(),
          entryOffset,
          entries.array(),
          entryOffset + INDEX_ENTRY_BYTES,
          usedBytes - entryOffset);
      entries
          .putLong(entryOffset, slot)
          .putInt(entryOffset + FIRST_RECORD_OFFSET, recordStart)
          .putInt(entryOffset + SHRED_COUNT_OFFSET, 0);
    }
    entries
        .putInt(entryOffset + END_OFFSET, recordEnd)
        .putInt(
            entryOffset + SHRED_COUNT_OFFSET, entries.getInt(entryOffset + SHRED_COUNT_OFFSET) + 1);
    return isNew;
  }

  /// Returns the entry of the lowest slot that is not below `slot`, or null if there is none.
  synchronized @Nullable SlotRange ceiling(long slot) {
    int position = ceilingPosition(slot);
    return position == size ? null : get(position);
  }

  /// Returns the entries of the slots from `first` to `last`, inclusive.
  synchronized List<SlotRange> between(long first, long last) {
    List<SlotRange> ranges = new ArrayList<>();
    for (int i = ceilingPosition(first); i < size && slot(i) <= last; i++) {
      ranges.add(get(i));
    }
    return ranges;
  }

  List<SlotRange> all() {
    return between(Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /// Returns the body of the index record.
  synchronized byte[] toBytes() {
    return Arrays.copyOf(entries.array(), size * INDEX_ENTRY_BYTES);
  }

  private int ceilingPosition(long slot) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (slot(middle) < slot) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private long slot(int position) {
    return entries.getLong(position * INDEX_ENTRY_BYTES);
  }

  private SlotRange get(int position) {
    int entryOffset = position * INDEX_ENTRY_BYTES;
    return new SlotRange(
        entries.getLong(entryOffset),
        entries.getInt(entryOffset + FIRST_RECORD_OFFSET),
        entries.getInt(entryOffset + END_OFFSET),
        entries.getInt(entryOffset + SHRED_COUNT_OFFSET));
  }
}
