package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.DirectoryStream;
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

/// Lists a ledger's segments. `index/segments` caches the summaries of sealed ones, so that opening
/// a ledger does not read them. A summary counts only while its file has the same length and
/// modification time. Not thread-safe.
///
/// ```
/// per segment: sequence, length, modification time, newest shred time, shreds, n, n span bounds
/// ```
final class SegmentCatalog {
  /// The file is rewritten when this many sealed segments are missing from it.
  private static final int MAX_UNLISTED = 128;

  private static final int FIXED_FIELDS = 6;

  private final Path directory;
  private final IndexFile file;
  private int unlisted;

  SegmentCatalog(Path directory) {
    this.directory = directory;
    file = new IndexFile(directory, "segments");
  }

  /// The segments in the directory, oldest first.
  List<Segment> load() throws IOException {
    Map<Long, Segment> listed = parse(file.read().orElse(new long[0]));
    LongStream.Builder sequences = LongStream.builder();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      files.forEach(path -> sequences.add(Segment.sequenceOf(path)));
    }
    // Oldest first: a concurrent writer has then finished every segment but the last.
    List<Segment> segments = new ArrayList<>();
    for (long sequence : sequences.build().filter(each -> each >= 0).sorted().toArray()) {
      var segment = new Segment(directory, sequence);
      try {
        var attributes = Files.readAttributes(segment.path(), BasicFileAttributes.class);
        segment.modifiedNs = attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS);
        Segment known = listed.get(sequence);
        if (known != null
            && known.length == attributes.size()
            && known.modifiedNs == segment.modifiedNs) {
          segments.add(known);
        } else if (attributes.size() >= SegmentFormat.HEADER_BYTES) {
          segment.load();
          segments.add(segment);
          unlisted += segment.inMemoryIndex == null ? 1 : 0;
        }
      } catch (NoSuchFileException _) {
        // Purged by the writer since it was listed.
      }
    }
    return segments;
  }

  private Map<Long, Segment> parse(long[] values) {
    Map<Long, Segment> segments = new HashMap<>();
    for (int at = 0; at + FIXED_FIELDS <= values.length; ) {
      var segment = new Segment(directory, values[at++]);
      segment.length = values[at++];
      segment.modifiedNs = values[at++];
      segment.newestNs = values[at++];
      segment.shreds = values[at++];
      long bounds = values[at++];
      if (bounds < 0 || bounds % 2 != 0 || bounds > values.length - at) {
        return Map.of();
      }
      segment.spans = Arrays.copyOfRange(values, at, at + (int) bounds);
      at += (int) bounds;
      segment.isSealed = true;
      segment.inMemoryIndex = null;
      segments.put(segment.sequence, segment);
    }
    return segments;
  }

  /// Notes that a segment has been sealed.
  void sealed(Segment segment) throws IOException {
    segment.modifiedNs = Files.getLastModifiedTime(segment.path()).to(TimeUnit.NANOSECONDS);
    unlisted++;
  }

  /// Rewrites the file if it lacks many segments.
  void saveIfDue(SegmentTable table) throws IOException {
    if (unlisted < MAX_UNLISTED) {
      return;
    }
    unlisted = 0;
    LongStream.Builder out = LongStream.builder();
    for (Segment segment : table.all()) {
      if (segment.inMemoryIndex == null) {
        long[] spans = segment.spans;
        out.add(segment.sequence).add(segment.length).add(segment.modifiedNs);
        out.add(segment.newestNs).add(segment.shreds).add(spans.length);
        Arrays.stream(spans).forEach(out);
      }
    }
    file.write(out.build().toArray());
  }
}
