package org.vexor.turbine.store;

import static org.vexor.turbine.store.SegmentFormat.*;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// What a store holds, for reading. Any thread; also in another process than the one that writes,
/// which then sees what was there when it opened.
public final class StoreContent {
  private final Path folder;
  private final FinalityLog finality;
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();

  private record Part(Path path, long first, long end) {}

  /// What a look at every record found.
  ///
  /// @param shreds whole records
  /// @param damaged bytes that belong to no whole record
  /// @param faults what is wrong, a line each
  public record Check(long shreds, long damaged, List<String> faults) {
    public Check {
      faults = List.copyOf(faults);
    }
  }

  private StoreContent(Path folder) throws IOException {
    finality = FinalityLog.open(folder); // first, so that it names no block newer than the segments

    this.folder = folder;
  }

  /// Opens a store to read it; nothing in it is changed.
  ///
  /// @throws IOException when it cannot be read, or a file in it has a format newer than this code
  public static StoreContent open(Path folder) throws IOException {
    StoreContent content = new StoreContent(folder);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        long sequence = Segment.sequenceOf(file);
        if (sequence >= 0) {
          content.load(sequence);
        }
      }
    }
    for (Segment segment : content.segments()) {
      if (!segment.isFull && segment.sequence < content.segments.lastKey()) {
        content.load(segment.sequence); // who writes the store has filled it since
      }
    }
    return content;
  }

  private void load(long sequence) throws IOException {
    Segment segment = new Segment(folder, sequence);
    try {
      if (Files.size(segment.path) >= HEADER_BYTES) {
        segment.load();
        add(segment);
      }
    } catch (NoSuchFileException e) {
      remove(segment); // it was the oldest, and has made room in the meantime
    }
  }

  synchronized void add(Segment segment) {
    segments.put(segment.sequence, segment);
  }

  synchronized void remove(Segment segment) {
    segments.remove(segment.sequence);
  }

  synchronized List<Segment> segments() {
    return new ArrayList<>(segments.values());
  }

  /// The finalized chain, as far as it was recorded.
  public FinalityLog finality() {
    return finality;
  }

  /// Whether all data shreds of a slot are stored. Reads them.
  boolean isComplete(long slot) throws IOException {
    var view = new ShredView();
    int count = 0;
    int last = Integer.MAX_VALUE;
    for (byte[] shred : standing(slot)) {
      if (view.parse(shred, 0, shred.length) == ShredRefusal.NONE && view.isData()) {
        count++;
        last = view.isLastInSlot() ? view.index() : last;
      }
    }
    return count > last;
  }

  /// The folder.
  public Path folder() {
    return folder;
  }

  /// The slots of which there are shreds, and how many.
  public synchronized NavigableMap<Long, Integer> slots() {
    NavigableMap<Long, Integer> all = new TreeMap<>();
    for (Segment segment : segments.values()) {
      segment.slots.values().forEach(r -> all.merge(r.slot(), r.shreds(), Integer::sum));
    }
    return all;
  }

  /// The lowest slot with shreds that is not below `slot`.
  public synchronized OptionalLong ceilingSlot(long slot) {
    return segments.values().stream()
        .map(segment -> segment.slots.ceilingKey(slot))
        .filter(Objects::nonNull)
        .mapToLong(Long::longValue)
        .min();
  }

  /// How many shreds of a slot there are.
  public synchronized int shreds(long slot) {
    int count = 0;
    for (Segment segment : segments.values()) {
      SlotRange range = segment.slots.get(slot);
      count += range == null ? 0 : range.shreds();
    }
    return count;
  }

  /// Bytes on disk.
  public synchronized long bytes() {
    return segments.values().stream().mapToLong(segment -> segment.length).sum();
  }

  /// Files.
  public synchronized int files() {
    return segments.size();
  }

  /// Shows the shreds of a slot, in the order in which they came; one may come twice.
  ///
  /// @return how many
  public int read(long slot, StoredShreds sink) throws IOException {
    int count = 0;
    for (Part part : partsOf(slot)) {
      try (FileChannel file = FileChannel.open(part.path(), StandardOpenOption.READ)) {
        SegmentScan scan = new SegmentScan(file, part.first(), part.end());
        while (scan.next()) {
          if (isShred(scan) && scan.longAt(ShredLayout.SLOT_OFFSET) == slot) {
            sink.shred(scan.timeNs(), scan.bytes());
            count++;
          }
        }
      } catch (NoSuchFileException e) {
        // It was the oldest, and has made room in the meantime.
      }
    }
    return count;
  }

  /// The shreds of a slot as they stand. Where two blocks came, these are of the later one, which
  /// is here because validators agreed on it.
  public List<byte[]> standing(long slot) throws IOException {
    StandingShreds standing = new StandingShreds();
    int _ = read(slot, (timeNs, shred) -> standing.add(shred));
    return standing.all();
  }

  private synchronized List<Part> partsOf(long slot) {
    List<Part> parts = new ArrayList<>();
    for (Segment segment : segments.values()) {
      SlotRange range = segment.slots.get(slot);
      if (range != null) {
        parts.add(new Part(segment.path, range.first(), range.end()));
      }
    }
    return parts;
  }

  private static boolean isShred(SegmentScan scan) {
    return scan.kind() == KIND_SHRED && scan.length() >= Segment.MIN_SHRED_BYTES;
  }

  /// Only the newest segment may end in the middle of a record, or without an index.
  private synchronized long endOfRecords(Segment segment, FileChannel file) throws IOException {
    if (segment.isFull) {
      return segment.length - TRAILER_BYTES;
    }
    return segment.sequence == segments.lastKey() ? segment.length : file.size();
  }

  /// Reads every record and tells what is not as it was written.
  public Check verify() throws IOException {
    ShredView view = new ShredView();
    List<String> faults = new ArrayList<>();
    long shreds = 0;
    long damaged = 0;
    for (Segment segment : segments()) {
      if (!segment.damage.isEmpty()) {
        damaged += segment.length;
        faults.add("%s: %s".formatted(segment.path, segment.damage));
        continue;
      }
      long whole = 0;
      long unsound = 0;
      try (FileChannel file = FileChannel.open(segment.path, StandardOpenOption.READ)) {
        SegmentScan scan = new SegmentScan(file, HEADER_BYTES, endOfRecords(segment, file));
        while (scan.next()) {
          if (isShred(scan)) {
            byte[] bytes = scan.bytes();
            whole++;
            unsound += view.parse(bytes, 0, bytes.length) == ShredRefusal.NONE ? 0 : 1;
          }
        }
        shreds += whole;
        damaged += scan.damagedBytes();
        if (scan.damagedBytes() > 0) {
          faults.add("%s: %d bytes are corrupt".formatted(segment.path, scan.damagedBytes()));
        }
      } catch (NoSuchFileException e) {
        continue; // made room in the meantime
      }
      if (unsound > 0) {
        faults.add("%s: %d records are not valid shreds".formatted(segment.path, unsound));
      }
      if (whole != segment.shreds) {
        faults.add(
            "%s: found %d shreds, expected %d".formatted(segment.path, whole, segment.shreds));
      }
    }
    return new Check(shreds, damaged, faults);
  }
}
