package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.HEADER_BYTES;
import static org.vexor.turbine.store.SegmentFormat.TRAILER_BYTES;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Performs one verification of a ledger: checks the checksum of every record, and finds the
/// finalized blocks that are damaged. Not thread-safe.
final class StoreVerifier {
  /// Shreds of slots up to this far apart may be interleaved on disk, so the blocks within this
  /// distance of damaged data are checked too.
  private static final int NEARBY_SLOTS = 16;

  private final StoreContent content;
  private final FinalityLog finality;
  private final ShredView view = new ShredView();
  private final List<String> problems = new ArrayList<>();
  private final NavigableSet<Long> damagedSlots = new TreeSet<>();
  private long shreds;
  private long damagedBytes;

  StoreVerifier(StoreContent content) {
    this.content = content;
    finality = content.finality();
  }

  StoreContent.Check run(LongConsumer verifiedBytes) throws IOException {
    finality
        .corruptionMessages()
        .forEach(problem -> problems.add(problem + "; restart the node to rebuild the log"));
    List<Segment> segments = content.table().all();
    for (Segment segment : segments) {
      try {
        verify(segment, segment.sequence == segments.getLast().sequence);
        verifiedBytes.accept(segment.length);
      } catch (NoSuchFileException _) {
        // The writer has purged the segment since the ledger was opened.
      }
    }
    if (!segments.isEmpty()) {
      findAbsentBlocks(
          segments.getFirst().sequence > 1 || !Files.exists(segments.getFirst().path()));
    }
    if (!damagedSlots.isEmpty()) {
      problems.add(
          "%d finalized %s shreds, in slots %d to %d"
              .formatted(
                  damagedSlots.size(),
                  damagedSlots.size() == 1 ? "block lacks" : "blocks lack",
                  damagedSlots.first(),
                  damagedSlots.last()));
    }
    content.takeReadFailure().ifPresent(reason -> problems.add("cannot read an index: " + reason));
    return new StoreContent.Check(shreds, damagedBytes, problems, List.copyOf(damagedSlots));
  }

  private void verify(Segment segment, boolean isNewest) throws IOException {
    if (!segment.damage.isEmpty()) {
      damagedBytes += segment.length;
      problems.add("%s: %s".formatted(segment.path(), segment.damage));
      return;
    }
    long intactShreds = 0;
    long invalidShreds = 0;
    long corruptBytes;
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
        }
        expectedOffset = scan.intactEnd();
      }
      isRepaired &= expectedOffset == end;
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
      problems.add("%s: %d bytes are corrupt".formatted(segment.path(), corruptBytes));
    }
    if (intactShreds != segment.shredCount) {
      problems.add(
          "%s: found %d shreds, expected %d"
              .formatted(segment.path(), intactShreds, segment.shredCount));
    }
  }

  private boolean isInChain(long slot) {
    return finality
        .from(slot)
        .filter(entry -> entry instanceof ChainEntry.Block && entry.firstSlot() <= slot)
        .isPresent();
  }

  /// Reads the finalized blocks in a range of slots, adds the incomplete ones to `damagedSlots`,
  /// and returns whether all are complete.
  private boolean checkBlocks(long first, long last) throws IOException {
    boolean areComplete = true;
    for (ChainEntry entry : finality.between(first, last)) {
      long slot = entry.lastSlot();
      if (entry instanceof ChainEntry.Block && !content.isComplete(slot)) {
        damagedSlots.add(slot);
        areComplete = false;
      }
    }
    return areComplete;
  }

  /// Finds the finalized blocks of which no shred is stored, as happens if a segment file is lost.
  ///
  /// @param hasPurged whether old segments may have been purged, in which case blocks that are
  ///   absent at the start of the log do not count as damaged
  private void findAbsentBlocks(boolean hasPurged) throws IOException {
    boolean isInPurgedPrefix = hasPurged;
    boolean wasAbsent = false;
    for (ChainEntry entry : finality.between(0, Long.MAX_VALUE)) {
      long slot = entry.lastSlot();
      if (entry instanceof ChainEntry.Block) {
        boolean isAbsent = content.shreds(slot) == 0;
        isInPurgedPrefix &= isAbsent;
        if (!isInPurgedPrefix && isAbsent) {
          damagedSlots.add(slot);
        }
        if (!isInPurgedPrefix && isAbsent != wasAbsent) {
          boolean _ = checkBlocks(slot - NEARBY_SLOTS, slot + NEARBY_SLOTS);
          wasAbsent = isAbsent;
        }
      }
    }
  }
}
