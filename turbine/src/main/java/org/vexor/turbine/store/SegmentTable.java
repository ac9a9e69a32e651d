package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.vexor.base.BoundedMaps;

/// Maps slots to the segment files that contain their shreds. Only a summary of each segment is
/// kept in memory. The segments' slot indexes are read from disk without holding this object's
/// monitor, and a few are cached. Thread-safe.
final class SegmentTable {
  /// Each bucket covers 2^10 consecutive slots, and lists the segments that contain any of them. On
  /// mainnet that is about ten segments.
  private static final int BUCKET_BITS = 10;

  private static final int CACHED_INDEXES = 64;

  /// The location of one slot's records within one segment.
  record Part(Segment segment, SlotRange range) {}

  private final NavigableMap<Long, Segment> bySequence = new TreeMap<>();
  private final NavigableMap<Long, List<Segment>> buckets = new TreeMap<>();
  private final Map<Segment, SlotIndex> cache = BoundedMaps.lru(CACHED_INDEXES);
  private long bytes;

  synchronized void add(Segment segment) {
    if (bySequence.putIfAbsent(segment.sequence, segment) == null) {
      bytes += segment.length;
      long[] spans = segment.spans;
      for (int i = 0; i < spans.length; i += 2) {
        for (long bucket = spans[i] >> BUCKET_BITS; bucket <= spans[i + 1] >> BUCKET_BITS; ) {
          register(segment, bucket++);
        }
      }
    }
  }

  private void register(Segment segment, long bucket) {
    List<Segment> members = buckets.getOrDefault(bucket, List.of());
    if (!members.contains(segment)) {
      List<Segment> updated = new ArrayList<>(members);
      updated.add(segment);
      updated.sort(Comparator.comparingLong(each -> each.sequence));
      buckets.put(bucket, List.copyOf(updated));
    }
  }

  /// Records that the segment being written has received the first shred of a slot.
  synchronized void addSlot(Segment segment, long slot) {
    register(segment, slot >> BUCKET_BITS);
  }

  /// Records that the segment being written has grown.
  synchronized void grow(Segment segment, int addedBytes, int addedShreds) {
    segment.shredCount += addedShreds;
    segment.length += addedBytes;
    bytes += addedBytes;
  }

  /// Removes a segment, which must not be the one being written.
  synchronized void remove(Segment segment) {
    if (!bySequence.remove(segment.sequence, segment)) {
      return;
    }
    bytes -= segment.length;
    cache.remove(segment);
    long[] spans = segment.spans;
    for (int i = 0; i < spans.length; i += 2) {
      for (long bucket = spans[i] >> BUCKET_BITS; bucket <= spans[i + 1] >> BUCKET_BITS; bucket++) {
        buckets.computeIfPresent(
            bucket,
            (_, members) -> {
              List<Segment> remaining = members.stream().filter(each -> each != segment).toList();
              return remaining.isEmpty() ? null : remaining;
            });
      }
    }
  }

  /// Returns all segments, oldest first.
  synchronized List<Segment> all() {
    return new ArrayList<>(bySequence.values());
  }

  synchronized Optional<Segment> oldest() {
    return Optional.ofNullable(bySequence.firstEntry()).map(Map.Entry::getValue);
  }

  synchronized int size() {
    return bySequence.size();
  }

  synchronized long bytes() {
    return bytes;
  }

  /// Returns the locations of the slots from `first` to `last`, inclusive. If a slot is in several
  /// segments, its locations are in the order in which they were written.
  List<Part> parts(long first, long last) throws IOException {
    List<Part> parts = new ArrayList<>();
    for (var bucket = ceilingBucket(first >> BUCKET_BITS);
        bucket.isPresent() && bucket.get().getKey() <= last >> BUCKET_BITS;
        bucket = ceilingBucket(bucket.get().getKey() + 1)) {
      long from = Math.max(first, bucket.get().getKey() << BUCKET_BITS);
      long to = Math.min(last, lastSlotOf(bucket.get().getKey()));
      for (Segment segment : bucket.get().getValue()) {
        if (segment.mayContain(from, to)) {
          index(segment).between(from, to).forEach(range -> parts.add(new Part(segment, range)));
        }
      }
    }
    return parts;
  }

  /// Returns the lowest stored slot that is not below `slot`.
  OptionalLong ceiling(long slot) throws IOException {
    for (var bucket = ceilingBucket(slot >> BUCKET_BITS);
        bucket.isPresent();
        bucket = ceilingBucket(bucket.get().getKey() + 1)) {
      long best = lastSlotOf(bucket.get().getKey());
      boolean isFound = false;
      for (Segment segment : bucket.get().getValue()) {
        SlotRange range = segment.mayContain(slot, best) ? index(segment).ceiling(slot) : null;
        if (range != null && range.slot() <= best) {
          best = range.slot();
          isFound = true;
        }
      }
      if (isFound) {
        return OptionalLong.of(best);
      }
    }
    return OptionalLong.empty();
  }

  /// Returns the highest stored slot.
  OptionalLong last() throws IOException {
    long first;
    synchronized (this) {
      if (buckets.isEmpty()) {
        return OptionalLong.empty();
      }
      first = buckets.lastKey() << BUCKET_BITS;
    }
    return parts(first, Long.MAX_VALUE).stream().mapToLong(part -> part.range().slot()).max();
  }

  private static long lastSlotOf(long bucket) {
    return bucket << BUCKET_BITS | ((1 << BUCKET_BITS) - 1);
  }

  private synchronized Optional<Map.Entry<Long, List<Segment>>> ceilingBucket(long bucket) {
    return Optional.ofNullable(buckets.ceilingEntry(bucket));
  }

  /// Returns a segment's slot index, which is empty if the file has been deleted.
  SlotIndex index(Segment segment) throws IOException {
    SlotIndex index = segment.inMemoryIndex;
    if (index == null) {
      synchronized (this) {
        index = cache.get(segment);
      }
    }
    if (index == null) {
      try {
        index = segment.readIndex();
      } catch (NoSuchFileException _) {
        return new SlotIndex();
      }
      synchronized (this) {
        cache.put(segment, index);
      }
    }
    return index;
  }
}
