package org.vexor.turbine.store;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.FinalityFiles.Position;

/// Collects the corrupt and missing records that a scan of a [FinalityLog] finds, and rebuilds
/// them. Not thread-safe.
final class FinalityDamage {
  /// Records that are corrupt or missing before a valid one.
  ///
  /// @param afterSlot the last slot of the valid record before them; negative if there is none
  /// @param corrupt the number of corrupt records
  /// @param position where `next`, the valid entry after them, is stored
  private record Break(long afterSlot, int corrupt, Position position, ChainEntry next) {}

  private final FinalityFiles files;
  private final List<Break> breaks = new ArrayList<>();
  private final List<String> messages = new ArrayList<>();
  private final NavigableSet<Long> filesToRewrite = new TreeSet<>();

  /// The first of the `corruptCount` corrupt records since the last valid one.
  private @Nullable Position firstCorrupt;

  private int corruptCount;
  private @Nullable ChainEntry previous;

  FinalityDamage(FinalityFiles files) {
    this.files = files;
  }

  void clear() {
    breaks.clear();
    messages.clear();
    filesToRewrite.clear();
    firstCorrupt = null;
    corruptCount = 0;
    previous = null;
  }

  void onCorruptRecord(Position position) {
    if (corruptCount++ == 0) {
      firstCorrupt = position;
    }
  }

  /// Handles a valid record.
  ///
  /// @param afterSlot the last slot of the entry that it follows; negative if there is none
  void onRecord(Position position, ChainEntry entry, long afterSlot) {
    // Earlier releases repeated an entry in place of records that they could not rebuild.
    boolean isBreak =
        afterSlot >= 0 && entry.firstSlot() > afterSlot + 1 && !entry.equals(previous);
    if (firstCorrupt != null || isBreak) {
      messages.add(
          firstCorrupt != null
              ? describeCorrupt(firstCorrupt)
              : "%s: the preceding records, of slots %d to %d, are missing"
                  .formatted(files.path(position.file()), afterSlot + 1, entry.firstSlot() - 1));
      breaks.add(new Break(afterSlot, corruptCount, position, entry));
      long firstFile = firstCorrupt == null ? position.file() : firstCorrupt.file();
      for (long file = firstFile; file <= position.file(); file++) {
        filesToRewrite.add(file);
      }
    }
    firstCorrupt = null;
    corruptCount = 0;
    previous = entry;
  }

  private String describeCorrupt(Position first) {
    return "%s: %d corrupt %s after slot %d"
        .formatted(
            files.path(first.file()),
            corruptCount,
            corruptCount == 1 ? "record" : "records",
            previous == null ? 0 : previous.lastSlot());
  }

  /// Returns one message for each damage.
  List<String> messages() {
    List<String> all = new ArrayList<>();
    files.corruptHeaders().forEach((file, damage) -> all.add(files.path(file) + ": " + damage));
    all.addAll(messages);
    if (firstCorrupt != null) {
      all.add(describeCorrupt(firstCorrupt));
    }
    return all;
  }

  /// Rebuilds the records by following the parent IDs in the blocks that come after them
  /// (SIMD-0337). Slots that cannot be derived this way are recorded as a gap, and corrupt records
  /// at the end of the log are deleted. Returns whether any file has changed.
  ///
  /// @param parentOf returns the parent of a block, or empty unless exactly that block is stored
  boolean repair(Function<BlockRef, Optional<BlockRef>> parentOf) throws IOException {
    Map<Position, List<ChainEntry>> insertions = new HashMap<>();
    breaks.forEach(each -> insertions.put(each.position(), rebuild(each, parentOf)));
    filesToRewrite.addAll(files.corruptHeaders().keySet());
    if (firstCorrupt != null) {
      files.truncate(firstCorrupt);
      filesToRewrite.tailSet(firstCorrupt.file(), false).clear();
    }
    for (long file : filesToRewrite) {
      files.rewrite(file, insertions);
    }
    return firstCorrupt != null || !filesToRewrite.isEmpty();
  }

  private static List<ChainEntry> rebuild(
      Break damage, Function<BlockRef, Optional<BlockRef>> parentOf) {
    var entries = new ArrayDeque<ChainEntry>();
    boolean isAtStart = damage.afterSlot() < 0;
    long firstSlot = damage.next().firstSlot();
    Optional<BlockRef> block =
        damage.next() instanceof ChainEntry.Block child
            ? parentOf.apply(child.block())
            : Optional.empty();
    while (block.isPresent()
        && block.get().slot() > damage.afterSlot()
        && (!isAtStart || entries.size() < damage.corrupt())) {
      Optional<BlockRef> parent = parentOf.apply(block.get());
      if (parent.isPresent()) {
        entries.addFirst(new ChainEntry.Block(block.get(), parent.get().slot()));
        firstSlot = parent.get().slot() + 1;
      }
      block = parent;
    }
    if (!isAtStart && firstSlot > damage.afterSlot() + 1) {
      entries.addFirst(
          new ChainEntry.Gap(damage.afterSlot() + 1, firstSlot - 1, ChainEntry.Reason.NOT_STORED));
    }
    return List.copyOf(entries);
  }
}
