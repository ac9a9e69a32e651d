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

/// The slots of one segment in ascending order, in the layout of its index record. Thread-safe.
final class SlotIndex {
  private static final int FIRST = 8;
  private static final int END = 12;
  private static final int SHREDS = 16;

  private ByteBuffer entries;
  private int size;

  SlotIndex() {
    this(new byte[0]);
  }

  private SlotIndex(byte[] bytes) {
    entries = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    size = bytes.length / INDEX_ENTRY_BYTES;
  }

  /// Reads an index record; empty if it is not sorted or points outside the segment's records.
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

  /// Adds a record that follows all earlier ones, and returns whether it is the slot's first.
  synchronized boolean add(long slot, int recordAt, int recordEnd) {
    int position = ceilingPosition(slot);
    int at = position * INDEX_ENTRY_BYTES;
    boolean isNew = position == size || slot(position) != slot;
    if (isNew) {
      int used = size++ * INDEX_ENTRY_BYTES;
      if (used + INDEX_ENTRY_BYTES > entries.capacity()) {
        byte[] larger = Arrays.copyOf(entries.array(), 2 * size * INDEX_ENTRY_BYTES);
        entries = ByteBuffer.wrap(larger).order(ByteOrder.LITTLE_ENDIAN);
      }
      System.arraycopy(entries.array(), at, entries.array(), at + INDEX_ENTRY_BYTES, used - at);
      entries.putLong(at, slot).putInt(at + FIRST, recordAt).putInt(at + SHREDS, 0);
    }
    entries.putInt(at + END, recordEnd).putInt(at + SHREDS, entries.getInt(at + SHREDS) + 1);
    return isNew;
  }

  /// The lowest slot that is not below `slot`.
  synchronized @Nullable SlotRange ceiling(long slot) {
    int position = ceilingPosition(slot);
    return position == size ? null : get(position);
  }

  /// The slots from `first` to `last`, inclusive.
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

  /// The body of the index record.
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
    int at = position * INDEX_ENTRY_BYTES;
    return new SlotRange(
        entries.getLong(at),
        entries.getInt(at + FIRST),
        entries.getInt(at + END),
        entries.getInt(at + SHREDS));
  }
}
