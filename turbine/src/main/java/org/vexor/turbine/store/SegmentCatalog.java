package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.vexor.base.StoredFiles;

/// Lists a ledger's segment files. The file `index/segments` caches the summaries of sealed
/// segments, so that opening a ledger need not read them. A cached summary is used only if its
/// segment file still has the same length and modification time. Not thread-safe.
///
/// For each segment, the cache holds six 64-bit values: the sequence number, the length, the
/// modification time, the time of the newest shred, the number of shreds, and the length of
/// [Segment#spans]. The elements of that array follow.
final class SegmentCatalog {
  /// The cache file is rewritten when this many sealed segments are missing from it.
  private static final int MAX_UNCACHED = 128;

  private static final int FIXED_FIELDS = 6;

  private final Path directory;
  private final IndexFile file;
  private int uncachedCount;

  SegmentCatalog(Path directory) {
    this.directory = directory;
    file = new IndexFile(directory, "segments");
  }

  /// Returns the segments in the directory, oldest first.
  List<Segment> load() throws IOException {
    Map<Long, Segment> cachedSegments = parse(file.read().orElse(new long[0]));
    List<Path> paths = StoredFiles.list(directory, path -> Segment.sequenceOf(path) >= 0);
    // Load the oldest first. Even with a concurrent writer, all but the last are then complete.
    List<Segment> segments = new ArrayList<>();
    for (long sequence : paths.stream().mapToLong(Segment::sequenceOf).sorted().toArray()) {
      var segment = new Segment(directory, sequence);
      try {
        var attributes = Files.readAttributes(segment.path(), BasicFileAttributes.class);
        segment.modifiedNs = attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS);
        Segment cached = cachedSegments.get(sequence);
        if (cached != null
            && cached.length == attributes.size()
            && cached.modifiedNs == segment.modifiedNs) {
          segments.add(cached);
        } else if (attributes.size() >= SegmentFormat.HEADER_BYTES) {
          segment.load();
          segments.add(segment);
          uncachedCount += segment.inMemoryIndex == null ? 1 : 0;
        }
      } catch (NoSuchFileException _) {
        // The writer has purged the segment since the directory was listed.
      }
    }
    return segments;
  }

  private Map<Long, Segment> parse(long[] values) {
    Map<Long, Segment> segments = new HashMap<>();
    for (int position = 0; position + FIXED_FIELDS <= values.length; ) {
      var segment = new Segment(directory, values[position++]);
      segment.length = values[position++];
      segment.modifiedNs = values[position++];
      segment.newestNs = values[position++];
      segment.shredCount = values[position++];
      long spansLength = values[position++];
      if (spansLength < 0 || spansLength % 2 != 0 || spansLength > values.length - position) {
        return Map.of();
      }
      segment.spans = Arrays.copyOfRange(values, position, position + (int) spansLength);
      position += (int) spansLength;
      segment.isSealed = true;
      segment.inMemoryIndex = null;
      segments.put(segment.sequence, segment);
    }
    return segments;
  }

  /// Records that a segment has been sealed.
  void onSealed(Segment segment) throws IOException {
    segment.modifiedNs = Files.getLastModifiedTime(segment.path()).to(TimeUnit.NANOSECONDS);
    uncachedCount++;
  }

  /// Rewrites the cache file if at least `MAX_UNCACHED` sealed segments are missing from it.
  void saveIfDue(SegmentTable table) throws IOException {
    if (uncachedCount < MAX_UNCACHED) {
      return;
    }
    uncachedCount = 0;
    LongStream.Builder out = LongStream.builder();
    for (Segment segment : table.all()) {
      if (segment.inMemoryIndex == null) {
        long[] spans = segment.spans;
        out.add(segment.sequence).add(segment.length).add(segment.modifiedNs);
        out.add(segment.newestNs).add(segment.shredCount).add(spans.length);
        Arrays.stream(spans).forEach(out);
      }
    }
    file.write(out.build().toArray());
  }
}
