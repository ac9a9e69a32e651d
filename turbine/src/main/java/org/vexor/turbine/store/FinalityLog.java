package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.FinalityFiles.Position;
import org.vexor.turbine.store.FinalityIndex.Page;

/// The persistent log of a ledger's finalized blocks. A block is recorded after its shreds have
/// been stored, and the entries cover every slot between the first and the last. Queries are
/// thread-safe. The newest entries are in memory; a query for an older one may read from disk.
///
/// A record supersedes earlier records that end in or after its own last slot. A corrupt or
/// unreadable record is reported as a gap.
public final class FinalityLog {
  static final String FILE = FinalityFiles.CURRENT_FILE_NAME;

  private static final int RECENT_ENTRIES = 1_024;

  /// The maximum number of unwritten entries kept while writes fail; older ones become a gap.
  private static final int MAX_UNWRITTEN = 65_536;

  /// A run of consecutive corrupt records in one file.
  ///
  /// @param afterSlot the last slot of the valid record before the run; negative if there is none
  /// @param next the first valid entry after the run; null if there is none
  private record CorruptRun(Position start, int count, long afterSlot, @Nullable ChainEntry next) {}

  private final FinalityFiles files;
  private final FinalityIndex index;
  private final Consumer<IOException> onReadFailure;
  private final List<CorruptRun> corruptRuns = new ArrayList<>();

  /// The newest entries, keyed by their last slot, including all that are not written yet.
  private final NavigableMap<Long, ChainEntry> recent = new ConcurrentSkipListMap<>();

  private final ArrayDeque<ChainEntry> unwritten = new ArrayDeque<>();

  /// Entries up to this slot are purged.
  private volatile long purgedSlot = -1;

  private volatile Runnable listener = () -> {};

  private FinalityLog(Path directory, Consumer<IOException> onReadFailure) {
    files = new FinalityFiles(directory);
    index = new FinalityIndex(files);
    this.onReadFailure = onReadFailure;
  }

  /// Reads the log of a store; it is empty if there is no file.
  static FinalityLog open(Path directory, Consumer<IOException> onReadFailure) throws IOException {
    var log = new FinalityLog(directory, onReadFailure);
    log.load();
    return log;
  }

  private void load() throws IOException {
    do {
      index.clear();
      corruptRuns.clear();
    } while (!files.scan(this::loadRecord));
    loadRecent();
  }

  private void loadRecord(long file, long record, @Nullable ChainEntry entry) throws IOException {
    CorruptRun open =
        corruptRuns.isEmpty() || corruptRuns.getLast().next() != null
            ? null
            : corruptRuns.getLast();
    if (entry != null) {
      for (int i = corruptRuns.size() - 1; i >= 0 && corruptRuns.get(i).next() == null; i--) {
        CorruptRun each = corruptRuns.get(i);
        corruptRuns.set(i, new CorruptRun(each.start(), each.count(), each.afterSlot(), entry));
      }
      index.add(file, record, entry);
    } else if (open != null && open.start().file() == file) {
      corruptRuns.set(
          corruptRuns.size() - 1,
          new CorruptRun(open.start(), open.count() + 1, open.afterSlot(), null));
    } else {
      corruptRuns.add(new CorruptRun(new Position(file, record), 1, index.lastSlot(), null));
    }
  }

  private void loadRecent() throws IOException {
    recent.clear();
    Page newest = index.ceiling(index.lastSlot());
    if (newest != null) {
      index.entries(newest).forEach(entry -> recent.put(entry.lastSlot(), entry));
    }
  }

  /// Appends entries. If the write fails, queries still see the entries, and the next call tries to
  /// write them again.
  void append(List<ChainEntry> entries) throws IOException {
    for (ChainEntry entry : entries) {
      if (entry.lastSlot() <= last().map(ChainEntry::lastSlot).orElse(-1L)) {
        var _ = removeFrom(entry.lastSlot());
      }
      long next = last().map(last -> last.lastSlot() + 1).orElse(entry.firstSlot());
      if (next < entry.firstSlot()) {
        addUnwritten(notStored(next, entry.firstSlot() - 1));
      }
      addUnwritten(entry);
    }
    listener.run();
    List<ChainEntry> batch = List.copyOf(unwritten);
    Position start = files.append(batch);
    unwritten.clear();
    for (int i = 0; i < batch.size(); i++) {
      index.add(start.file(), start.record() + i, batch.get(i));
    }
    for (int excess = recent.size() - RECENT_ENTRIES; excess > 0; excess--) {
      recent.pollFirstEntry();
    }
  }

  private void addUnwritten(ChainEntry entry) {
    recent.put(entry.lastSlot(), entry);
    unwritten.addLast(entry);
    if (unwritten.size() > MAX_UNWRITTEN) {
      recent.headMap(unwritten.removeFirst().lastSlot(), true).clear();
    }
  }

  private Optional<Position> removeFrom(long slot) throws IOException {
    Optional<Position> end = index.truncate(slot);
    unwritten.removeIf(entry -> entry.lastSlot() >= slot);
    recent.tailMap(slot, true).clear();
    if (recent.isEmpty()) {
      loadRecent();
    }
    purgedSlot = Math.min(purgedSlot, slot - 1);
    return end;
  }

  /// Deletes the entries that end in `slot` or later.
  void truncate(long slot) throws IOException {
    Optional<Position> end = removeFrom(slot);
    if (end.isPresent()) {
      files.truncate(end.get());
      load();
    }
  }

  /// Hides the entries that end in `slot` or earlier. The newest entry is never hidden, because the
  /// node resumes from it after a restart.
  void purge(long slot) {
    purgedSlot =
        Math.max(purgedSlot, Math.min(slot, last().map(last -> last.lastSlot() - 1).orElse(-1L)));
    index.purge(purgedSlot);
  }

  /// Deletes the files whose entries are all purged.
  void deletePurgedFiles() throws IOException {
    Page first = index.ceiling(0);
    if (first != null && purgedSlot >= 0) {
      files.deleteBefore(first.start().file());
    }
  }

  long purgedSlot() {
    return purgedSlot;
  }

  /// Moves the files to another directory, and starts an empty log.
  void moveTo(Path directory) throws IOException {
    files.moveTo(directory);
    index.clear();
    recent.clear();
    unwritten.clear();
    corruptRuns.clear();
    purgedSlot = -1;
  }

  /// Returns one message for each corruption that was found when the log was opened.
  List<String> corruptionMessages() {
    List<String> corruptionMessages = new ArrayList<>();
    files
        .corruptHeaders()
        .forEach(path -> corruptionMessages.add(path + ": the header is corrupt"));
    for (CorruptRun each : corruptRuns) {
      corruptionMessages.add(
          "%s: %d corrupt %s after slot %d"
              .formatted(
                  files.path(each.start().file()),
                  each.count(),
                  each.count() == 1 ? "record" : "records",
                  Math.max(0, each.afterSlot())));
    }
    return corruptionMessages;
  }

  /// Rewrites corrupt records by following the parent IDs in the blocks that come after them
  /// (SIMD-0337). Slots that cannot be derived this way remain a gap. Must be called before the
  /// first [#append].
  ///
  /// @param parentOf returns the parent of a block, or empty unless exactly that block is stored
  void rebuild(Function<BlockRef, Optional<BlockRef>> parentOf) throws IOException {
    files.rewriteCorruptHeaders();
    if (corruptRuns.isEmpty()) {
      return;
    }
    ChainEntry oldest = null;
    ChainEntry previousNext = null;
    for (CorruptRun each : corruptRuns.reversed()) {
      ChainEntry next = each.next();
      if (next == null) {
        files.truncate(each.start());
        continue;
      }
      // If corruption spans two files, resume from the oldest entry rebuilt in the later file.
      oldest = oldest != null && next.equals(previousNext) ? oldest : next;
      previousNext = next;
      var entries = new ArrayDeque<ChainEntry>();
      while (entries.size() < each.count()) {
        if (oldest.firstSlot() > each.afterSlot() + 1 && oldest instanceof ChainEntry.Block child) {
          oldest = parentEntry(child, parentOf).orElse(oldest);
        }
        entries.addFirst(oldest); // may repeat an entry, which is harmless
      }
      files.overwrite(each.start(), List.copyOf(entries));
    }
    load();
    purge(purgedSlot);
  }

  private static Optional<ChainEntry> parentEntry(
      ChainEntry.Block child, Function<BlockRef, Optional<BlockRef>> parentOf) {
    return parentOf
        .apply(child.block())
        .flatMap(
            parent ->
                parentOf
                    .apply(parent)
                    .map(grandparent -> new ChainEntry.Block(parent, grandparent.slot())));
  }

  /// Returns the entry that covers `slot`, or the first entry if the log begins after `slot`.
  /// Returns empty if the log ends before `slot`.
  public Optional<ChainEntry> from(long slot) {
    long purged = purgedSlot;
    long targetSlot = Math.max(slot, purged + 1);
    Map.Entry<Long, ChainEntry> candidate = recent.ceilingEntry(targetSlot);
    if (candidate == null) {
      return Optional.empty();
    }
    // Read the oldest in-memory entry after the lookup above. If it is at or before the target
    // slot, no concurrent eviction can have made that lookup miss the right entry.
    Map.Entry<Long, ChainEntry> oldestRecent = recent.firstEntry();
    if (oldestRecent != null && oldestRecent.getKey() <= targetSlot) {
      return Optional.of(candidate.getValue());
    }
    Page page = index.ceiling(targetSlot);
    long previous = index.endBefore(targetSlot);
    if (page == null) {
      return Optional.of(orGapBefore(candidate.getValue(), targetSlot, previous));
    }
    if (page.firstSlot() > targetSlot && previous >= 0) {
      return Optional.of(notStored(previous + 1, page.firstSlot() - 1));
    }
    targetSlot = Math.max(targetSlot, page.firstSlot());
    previous = Math.max(purged, page.firstSlot() - 1);
    for (ChainEntry entry : readOrEmpty(page)) {
      if (entry.lastSlot() >= targetSlot) {
        return Optional.of(orGapBefore(entry, targetSlot, previous));
      }
      previous = entry.lastSlot();
    }
    return Optional.of(notStored(previous + 1, page.lastSlot()));
  }

  /// Returns `entry`, unless `slot` lies in the uncovered range between the slot `previous` and
  /// that entry. In that case returns a gap for the range.
  private static ChainEntry orGapBefore(ChainEntry entry, long slot, long previous) {
    return previous >= 0 && entry.firstSlot() > slot
        ? notStored(previous + 1, entry.firstSlot() - 1)
        : entry;
  }

  /// Returns the entries whose last slot is between `first` and `last`, inclusive. They are read
  /// lazily during iteration.
  Iterable<ChainEntry> between(long first, long last) {
    return () ->
        Stream.iterate(
                from(first),
                entry -> entry.isPresent() && entry.get().lastSlot() <= last,
                entry ->
                    entry
                        .filter(each -> each.lastSlot() < last)
                        .flatMap(each -> from(each.lastSlot() + 1)))
            .flatMap(Optional::stream)
            .iterator();
  }

  private List<ChainEntry> readOrEmpty(Page page) {
    try {
      return index.entries(page);
    } catch (IOException e) {
      onReadFailure.accept(e);
      return List.of();
    }
  }

  private static ChainEntry.Gap notStored(long first, long last) {
    return new ChainEntry.Gap(first, last, ChainEntry.Reason.NOT_STORED);
  }

  /// Sets the callback for new entries. It runs on the writing thread and must not block.
  public void onAppend(Runnable callback) {
    listener = callback;
  }

  /// Returns the newest entry, or empty if the log is empty.
  public Optional<ChainEntry> last() {
    return Optional.ofNullable(recent.lastEntry()).map(Map.Entry::getValue);
  }

  /// Returns all gaps, oldest first.
  public List<ChainEntry.Gap> gaps() {
    List<ChainEntry.Gap> gaps = new ArrayList<>();
    for (var entry = from(0); entry.isPresent(); ) {
      long slot = entry.get().lastSlot();
      if (entry.get() instanceof ChainEntry.Gap gap) {
        gaps.add(gap);
      } else {
        Page page = index.ceiling(slot);
        slot = page == null || page.hasGaps() ? slot : page.lastSlot();
      }
      entry = slot == Long.MAX_VALUE ? Optional.empty() : from(slot + 1);
    }
    return gaps;
  }
}
