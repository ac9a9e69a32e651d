package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.zip.CRC32C;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;

/// The finalized chain of a store, in the file `finalized.log`. Queries are thread-safe. A block is
/// recorded after its shreds, and the entries cover every slot between the first and the last.
///
/// ```
/// header   "VEXFINAL", u32 version, u32 0                                        little-endian
/// record   u32 CRC-32C of the rest, u32 kind, u64 first slot, u64 last slot, block id 32
///          kind 0: a block in the last slot; 1 + n: a gap with reason n, and an id of zeros
/// ```
///
/// A record replaces earlier ones from its last slot on. A damaged record reads as a gap.
public final class FinalityLog {
  static final String FILE = "finalized.log";
  private static final byte[] MAGIC = "VEXFINAL".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 16;
  private static final int RECORD_BYTES = 56;

  /// The file is rewritten when it has this many obsolete records, and more of them than live ones.
  private static final int COMPACT_RECORDS = 4_096;

  private final Path path;
  private final NavigableMap<Long, ChainEntry> byLastSlot = new ConcurrentSkipListMap<>();

  /// Records in the file; negative if it has to be rewritten.
  private long records = -1;

  private volatile Runnable listener = () -> {};

  private FinalityLog(Path path) {
    this.path = path;
  }

  /// Reads the log of a store; it is empty if there is no file.
  static FinalityLog open(Path directory) throws IOException {
    var log = new FinalityLog(directory.resolve(FILE));
    if (Files.exists(log.path)) {
      log.load(Files.readAllBytes(log.path));
    }
    return log;
  }

  private void load(byte[] bytes) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    boolean hasHeader =
        bytes.length >= HEADER_BYTES
            && Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    if (hasHeader && in.getInt(MAGIC.length) != VERSION) {
      throw new IOException(
          "%s has format version %d, but this release reads version %d; upgrade Vexor"
              .formatted(path, in.getInt(MAGIC.length), VERSION));
    }
    ChainEntry.Reason[] reasons = ChainEntry.Reason.values();
    for (int at = HEADER_BYTES; at + RECORD_BYTES <= bytes.length; at += RECORD_BYTES) {
      int kind = in.getInt(at + 4);
      long first = in.getLong(at + 8);
      long last = in.getLong(at + 16);
      if (in.getInt(at) == checksum(bytes, at)
          && kind >= 0
          && kind <= reasons.length
          && first >= 0
          && first <= last) {
        index(
            kind == 0
                ? new ChainEntry.Block(new BlockRef(last, Hash.of(bytes, at + 24)), first - 1)
                : new ChainEntry.Gap(first, last, reasons[kind - 1]));
      }
    }
  }

  private void index(ChainEntry entry) {
    byLastSlot.tailMap(entry.lastSlot(), true).clear();
    long next = byLastSlot.isEmpty() ? entry.firstSlot() : byLastSlot.lastKey() + 1;
    if (next < entry.firstSlot()) {
      byLastSlot.put(
          entry.firstSlot() - 1,
          new ChainEntry.Gap(next, entry.firstSlot() - 1, ChainEntry.Reason.NOT_STORED));
    }
    byLastSlot.put(entry.lastSlot(), entry);
  }

  /// Records entries. If the write fails they are still visible, and the next call writes them.
  void append(List<ChainEntry> entries) throws IOException {
    entries.forEach(this::index);
    listener.run();
    long written = records;
    records = -1;
    if (written < 0 || written > 2L * byLastSlot.size() + COMPACT_RECORDS) {
      rewrite();
    } else {
      Files.write(path, encode(entries), StandardOpenOption.APPEND);
      records = written + entries.size();
    }
  }

  private void rewrite() throws IOException {
    Path next = path.resolveSibling(FILE + ".new");
    Files.write(
        next,
        ByteBuffer.allocate(HEADER_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(MAGIC)
            .putInt(VERSION)
            .array());
    Files.write(next, encode(byLastSlot.values()), StandardOpenOption.APPEND);
    try (FileChannel file = FileChannel.open(next, StandardOpenOption.WRITE)) {
      file.force(false);
    }
    Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
    records = byLastSlot.size();
  }

  private static byte[] encode(Collection<ChainEntry> entries) {
    byte[] bytes = new byte[entries.size() * RECORD_BYTES];
    ByteBuffer out = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    for (ChainEntry entry : entries) {
      int at = out.position();
      out.putInt(0).putInt(entry instanceof ChainEntry.Gap gap ? 1 + gap.reason().ordinal() : 0);
      out.putLong(entry.firstSlot()).putLong(entry.lastSlot());
      out.put((entry instanceof ChainEntry.Block block ? block.block().id() : Hash.ZERO).bytes());
      out.putInt(at, checksum(bytes, at));
    }
    return bytes;
  }

  private static int checksum(byte[] bytes, int recordAt) {
    var crc = new CRC32C();
    crc.update(bytes, recordAt + Integer.BYTES, RECORD_BYTES - Integer.BYTES);
    return (int) crc.getValue();
  }

  /// Drops the entries up to the last block that has shreds in a purged segment. The newest entry
  /// stays, as the point to resume from.
  void purge(Set<Long> slots) {
    slots.stream()
        .filter(slot -> byLastSlot.get(slot) instanceof ChainEntry.Block)
        .max(Long::compare)
        .ifPresent(
            slot -> byLastSlot.headMap(Math.min(slot, byLastSlot.lastKey() - 1), true).clear());
  }

  /// Drops the entries from a slot on.
  void truncate(long slot) {
    byLastSlot.tailMap(slot, true).clear();
    records = -1;
  }

  /// The entry that accounts for a slot, or the first if the log begins later; empty if it ends
  /// earlier.
  public Optional<ChainEntry> from(long slot) {
    return Optional.ofNullable(byLastSlot.ceilingEntry(slot)).map(Map.Entry::getValue);
  }

  /// Sets the callback for new entries. It runs on the writing thread and must not block.
  public void onAppend(Runnable callback) {
    listener = callback;
  }

  /// The newest entry.
  public Optional<ChainEntry> last() {
    return Optional.ofNullable(byLastSlot.lastEntry()).map(Map.Entry::getValue);
  }

  /// The gaps, oldest first.
  public List<ChainEntry.Gap> gaps() {
    return byLastSlot.values().stream()
        .filter(ChainEntry.Gap.class::isInstance)
        .map(ChainEntry.Gap.class::cast)
        .toList();
  }
}
