package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.vexor.base.DurableFile;
import org.vexor.base.StoredFiles;

/// The slots in which a ledger may hold unverified shreds. Only [#contains] is thread-safe.
final class UnverifiedSlots {
  static final String FILE_NAME = "unverified";

  private static final int VERSION = 1;
  private static final int RANGE_BYTES = 2 * Long.BYTES;

  /// Beyond this number, the two lowest ranges are joined.
  private static final int MAX_RANGES = 250;

  private final Path ledger;

  /// The last slot of each range, by its first.
  private final NavigableMap<Long, Long> ranges = new ConcurrentSkipListMap<>();

  private boolean isSaved = true;

  /// Reads a ledger's ranges. A file of another size or version covers all slots.
  UnverifiedSlots(Path ledger) throws IOException {
    this.ledger = ledger;
    Path file = ledger.resolve(FILE_NAME);
    if (StoredFiles.exists(file)) {
      ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.LITTLE_ENDIAN);
      if (in.remaining() % RANGE_BYTES == Integer.BYTES && in.getInt() == VERSION) {
        while (in.hasRemaining()) {
          ranges.put(in.getLong(), in.getLong());
        }
      } else {
        ranges.put(0L, Long.MAX_VALUE);
      }
    }
  }

  boolean contains(long slot) {
    Map.Entry<Long, Long> range = ranges.floorEntry(slot);
    return range != null && slot <= range.getValue();
  }

  void add(long slot) {
    if (contains(slot)) {
      return;
    }
    isSaved = false;
    ranges.put(slot, slot);
    if (contains(slot + 1)) {
      joinWithNext(slot);
    }
    if (contains(slot - 1)) {
      joinWithNext(ranges.lowerKey(slot));
    }
    if (ranges.size() > MAX_RANGES) {
      joinWithNext(ranges.firstKey());
    }
  }

  private void joinWithNext(long first) {
    Map.Entry<Long, Long> next = ranges.higherEntry(first);
    if (next != null) {
      ranges.put(first, next.getValue());
      ranges.remove(next.getKey());
    }
  }

  /// Records that the file has moved to another directory.
  ///
  /// @param keepsSlots whether unverified shreds have stayed in the ledger
  void onMoved(boolean keepsSlots) {
    if (!keepsSlots) {
      ranges.clear();
    }
    isSaved = ranges.isEmpty();
  }

  /// Writes any change in place, so that a full disk seldom prevents it.
  void save() throws IOException {
    if (isSaved) {
      return;
    }
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + ranges.size() * RANGE_BYTES);
    bytes.order(ByteOrder.LITTLE_ENDIAN).putInt(VERSION);
    ranges.forEach((first, last) -> bytes.putLong(first).putLong(last));
    Path path = ledger.resolve(FILE_NAME);
    try (var out = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      for (bytes.flip(); bytes.hasRemaining(); ) {
        out.write(bytes);
      }
      out.truncate(bytes.limit()).force(false);
    }
    DurableFile.syncDirectory(ledger);
    isSaved = true;
  }
}
