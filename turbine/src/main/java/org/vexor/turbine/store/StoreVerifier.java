package org.vexor.turbine.store;

import static java.util.stream.Collectors.joining;
import static org.vexor.turbine.store.SegmentFormat.HEADER_BYTES;
import static org.vexor.turbine.store.SegmentFormat.TRAILER_BYTES;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Performs one verification of a ledger: checks the checksums and Merkle proofs, and finds the
/// finalized blocks that are damaged. Not thread-safe.
final class StoreVerifier {
  /// Shreds of slots up to this far apart may be interleaved on disk, so the blocks within this
  /// distance of damaged data are checked too.
  private static final int NEARBY_SLOTS = 16;

  private static final int MAX_LISTED_SLOTS = 32;

  private final StoreContent content;
  private final long firstSlot;
  private final long lastSlot;
  private final FinalityLog finality;
  private final ShredView view = new ShredView();
  private final List<String> problems = new ArrayList<>();
  private final NavigableSet<Long> damagedSlots = new TreeSet<>();

  /// The highest slot up to which the finalized blocks have been checked.
  private long checkedSlot;

  /// The segments that the writer had not purged at the last check, oldest first.
  private final ArrayDeque<Segment> unpurged;

  /// Whether the blocks checked so far may all have lost shreds to purging.
  private boolean isInPurgedPrefix;

  private long shreds;
  private long damagedBytes;

  StoreVerifier(StoreContent content, long firstSlot, long lastSlot) {
    this.firstSlot = firstSlot;
    this.lastSlot = lastSlot;
    checkedSlot = firstSlot - 1;
    this.content = content;
    finality = content.finality();
    unpurged = new ArrayDeque<>(content.table().all());
    isInPurgedPrefix = !unpurged.isEmpty() && unpurged.getFirst().sequence > 1;
    if (isInPurgedPrefix && unpurged.getFirst().spans.length > 0) {
      long[] spans = unpurged.getFirst().spans;
      isInPurgedPrefix = firstSlot - NEARBY_SLOTS <= spans[spans.length - 1];
    }
  }

  StoreContent.Check run(LongConsumer verifiedBytes) throws IOException {
    finality
        .corruptionMessages()
        .forEach(problem -> problems.add(problem + "; restart the node to rebuild the log"));
    if (content.checkpoint().isLogLost()) {
      problems.add(
          content.directory().resolve(FinalityLog.FILE)
              + ": all records are lost; restart the node to begin a new log");
    }
    List<Segment> segments = content.table().all();
    for (Segment segment : segments) {
      if (segment.spans.length > 0 && !segment.mayContain(firstSlot, lastSlot)) {
        continue;
      }
      try {
        verify(segment, segment.sequence == segments.getLast().sequence);
        if (segment.spans.length > 0) {
          // Check now, while the file is in the page cache.
          checkChainUpTo(Math.min(segment.spans[1] - NEARBY_SLOTS, lastSlot));
        }
        verifiedBytes.accept(segment.length);
      } catch (NoSuchFileException _) {
        // The writer has purged the segment since the ledger was opened.
      }
    }
    checkChainUpTo(lastSlot);
    checkUnfinalizedSlots();
    if (!damagedSlots.isEmpty()) {
      problems.add(
          "%d finalized %s incomplete, altered or stored with another block ID, in %s"
              .formatted(
                  damagedSlots.size(),
                  damagedSlots.size() == 1 ? "block is" : "blocks are",
                  describe(damagedSlots)));
    }
    return new StoreContent.Check(shreds, damagedBytes, problems, List.copyOf(damagedSlots));
  }

  private static String describe(NavigableSet<Long> slots) {
    return (slots.size() == 1 ? "slot " : "slots ")
        + slots.stream().limit(MAX_LISTED_SLOTS).map(String::valueOf).collect(joining(", "))
        + (slots.size() > MAX_LISTED_SLOTS ? " and others up to " + slots.last() : "");
  }

  /// Checks the Merkle proofs in the stored slots that have no finalized block.
  private void checkUnfinalizedSlots() throws IOException {
    NavigableSet<Long> altered = new TreeSet<>();
    OptionalLong next = content.lowestSlotFrom(firstSlot);
    while (next.isPresent() && next.getAsLong() <= lastSlot) {
      long slot = next.getAsLong();
      if (finality.blockAt(slot).isEmpty()
          && !SignedRoots.areConsistent(content.currentShreds(slot))) {
        altered.add(slot);
      }
      next = slot == lastSlot ? OptionalLong.empty() : content.lowestSlotFrom(slot + 1);
    }
    if (!altered.isEmpty()) {
      problems.add("altered shreds with invalid Merkle proofs are stored in " + describe(altered));
    }
  }

  private void verify(Segment segment, boolean isNewest) throws IOException {
    if (segment.hasCorruptHeader) {
      problems.add(segment.path() + ": the header is corrupt; restart the node to rewrite it");
    }
    long intactShreds = 0;
    long invalidShreds = 0;
    long corruptBytes;
    NavigableSet<Long> adjacentSlots = new TreeSet<>();
    // Corrupt bytes are harmless if they lie among finalized blocks that are all complete again.
    boolean isRepaired = true;
    try (FileChannel file = FileChannel.open(segment.path(), StandardOpenOption.READ)) {
      // Only the newest segment may end in a partial record.
      long end =
          segment.isSealed
              ? segment.length - TRAILER_BYTES
              : isNewest ? segment.length : file.size();
      var scan = new SegmentScan(file, HEADER_BYTES, end);
      long slot = -1;
      long expectedOffset = HEADER_BYTES;
      while (scan.next()) {
        long previous = slot;
        if (scan.isShred()) {
          byte[] bytes = scan.bytes();
          intactShreds++;
          invalidShreds += view.parse(bytes, 0, bytes.length) == ShredRefusal.NONE ? 0 : 1;
          slot = scan.slot();
        }
        if (scan.recordOffset() != expectedOffset) {
          isRepaired &= isInChain(slot) && (previous < 0 || isInChain(previous));
          adjacentSlots.addAll(List.of(previous, slot));
        }
        expectedOffset = scan.intactEnd();
      }
      if (expectedOffset != end) {
        isRepaired = false;
        adjacentSlots.add(slot);
      }
      adjacentSlots.remove(-1L);
      corruptBytes = scan.damagedBytes();
    }
    shreds += intactShreds;
    damagedBytes += corruptBytes;
    if (invalidShreds > 0) {
      problems.add("%s: %d records are not valid shreds".formatted(segment.path(), invalidShreds));
    }
    if (corruptBytes > 0) {
      long[] spans = segment.spans;
      for (int i = 0; i < spans.length; i += 2) {
        isRepaired &= checkBlocks(spans[i] - NEARBY_SLOTS, spans[i + 1] + NEARBY_SLOTS);
      }
      if (isRepaired) {
        return;
      }
      problems.add(
          "%s: %d bytes are corrupt".formatted(segment.path(), corruptBytes)
              + (adjacentSlots.isEmpty()
                  ? ""
                  : ", among the shreds of " + describe(adjacentSlots)));
    }
    if (intactShreds != segment.shredCount) {
      problems.add(
          "%s: found %d shreds, expected %d"
              .formatted(segment.path(), intactShreds, segment.shredCount));
    }
  }

  private boolean isInChain(long slot) throws IOException {
    return finality
        .read(slot)
        .filter(entry -> entry instanceof ChainEntry.Block && entry.firstSlot() <= slot)
        .isPresent();
  }

  /// Reads the finalized blocks in a range of slots, adds the incomplete ones to `damagedSlots`,
  /// and returns whether all are complete.
  private boolean checkBlocks(long first, long last) throws IOException {
    boolean areComplete = true;
    for (ChainEntry entry : finality.between(first, last)) {
      long slot = entry.lastSlot();
      if (entry instanceof ChainEntry.Block block && !content.isIntact(block.block())) {
        damagedSlots.add(slot);
        areComplete = false;
      }
    }
    return areComplete;
  }

  /// Adds the finalized blocks up to `last` that are not stored with their recorded ID to
  /// `damagedSlots`. Blocks that are incomplete because of purging do not count.
  private void checkChainUpTo(long last) throws IOException {
    for (var entry = finality.read(checkedSlot + 1);
        entry.isPresent() && entry.get().lastSlot() <= last;
        entry = finality.after(entry.get())) {
      checkedSlot = entry.get().lastSlot();
      if (entry.get() instanceof ChainEntry.Block block) {
        if (content.isIntact(block.block())) {
          isInPurgedPrefix = false;
        } else if (!mayBePurged() || content.isComplete(checkedSlot)) {
          damagedSlots.add(checkedSlot);
        }
      }
    }
  }

  private boolean mayBePurged() {
    while (!unpurged.isEmpty() && Files.notExists(unpurged.getFirst().path())) {
      unpurged.removeFirst();
      isInPurgedPrefix = true;
    }
    return isInPurgedPrefix;
  }
}
