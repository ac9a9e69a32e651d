package org.vexor.turbine.repair;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.FixedWindow;
import org.vexor.turbine.store.StoreContent;

/// The blocks of a store that were asked for last, in memory. One owner; reads the disk no more
/// often than the budget allows, whoever asks for what.
final class StoredBlocks {
  private static final int READS_PER_SECOND = 50;
  private static final long MOST_BYTES = 64L << 20;

  /// How old the picture of a slot may be to which shreds still come.
  private static final long STALE_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private record Read(StoredBlock block, int records, long sinceNs) {}

  private final StoreContent content;
  private final LongSupplier clockNs;
  private final FixedWindow reads;
  private final Map<Long, Read> kept = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  StoredBlocks(StoreContent content, LongSupplier clockNs) {
    this.content = content;
    this.clockNs = clockNs;
    reads = new FixedWindow(TimeUnit.SECONDS.toNanos(1), clockNs.getAsLong());
  }

  /// What is held of a slot; none if nothing, or if the disk has had enough for now.
  Optional<StoredBlock> of(long slot) {
    long now = clockNs.getAsLong();
    int records = content.shreds(slot);
    Read known = kept.get(slot);
    boolean isGood =
        known != null && (known.records() == records || now - known.sinceNs() < STALE_NS);
    if (records > 0 && !isGood && reads.tryAdd(1, READS_PER_SECOND, now)) {
      known = read(slot, records, now);
    }
    return records == 0 || known == null ? Optional.empty() : Optional.of(known.block());
  }

  private Read read(long slot, int records, long now) {
    StoredBlock block = new StoredBlock(slot);
    try {
      content.standing(slot).forEach(block::add);
    } catch (IOException e) {
      // Who writes the store tells of the disk.
    }
    Read read = new Read(block, records, now);
    Read before = kept.put(slot, read);
    bytes += block.bytes() - (before == null ? 0 : before.block().bytes());
    Iterator<Read> oldest = kept.values().iterator();
    while (bytes > MOST_BYTES && kept.size() > 1) {
      bytes -= oldest.next().block().bytes();
      oldest.remove();
    }
    return read;
  }
}
