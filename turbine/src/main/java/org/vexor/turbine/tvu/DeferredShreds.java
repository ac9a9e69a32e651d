package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Briefly holds shreds whose signature check was postponed because of overload. If another shred
/// with the same FEC set and signature is verified, they need no check of their own. Not
/// thread-safe.
///
/// The shreds are kept in a ring. A hash table, keyed by slot, FEC set index and signature, points
/// to the newest entry of each bucket, and each entry links to the previous one.
final class DeferredShreds {
  /// The maximum number of shreds held, which is 50 ms of a flood of 80,000 shreds per second.
  private static final int CAPACITY = 4096;

  private static final long MAX_AGE_NS = 200_000_000;
  private static final int BUCKET_BITS = 14;
  private static final int MAX_PROBES = 8;

  interface Handler {
    void onShred(ShredView headers, MemorySegment shred, long source, int origin, long receivedNs);
  }

  private static final class Entry {
    private final MemorySegment shred =
        MemorySegment.ofArray(new byte[ShredLayout.MAX_SHRED_BYTES]);
    private boolean isWaiting;
    private long key;
    private long previous;
    private long leafMask;
    private long source;
    private int origin;
    private long receivedNs;
    private long deferredNs;
  }

  private final List<Entry> entries = new ArrayList<>();
  private final long[] newestByBucket = new long[1 << BUCKET_BITS];
  private final ShredView view = new ShredView();
  private final LongConsumer dropped;
  private final long seed;
  private long head;
  private long tail;

  /// Creates an empty buffer.
  ///
  /// @param seed varies the hash function
  /// @param dropped receives the source of each shred that expires or is evicted before it is
  ///   released
  DeferredShreds(long seed, LongConsumer dropped) {
    this.seed = seed;
    this.dropped = dropped;
    Arrays.fill(newestByBucket, -1);
  }

  /// Returns a bit mask of the Merkle leaf indexes of the shreds that were deferred with the same
  /// FEC set and signature as this shred.
  long leafMask(ShredView shred) {
    long key = key(shred);
    long cursor = newestByBucket[bucket(key)];
    for (int probe = 0; probe < MAX_PROBES && cursor >= tail; probe++) {
      Entry entry = entry(cursor);
      if (entry.key == key) {
        return entry.leafMask;
      }
      cursor = entry.previous;
    }
    return 0;
  }

  /// Copies a shred into the ring, dropping the oldest one if the ring is full.
  ///
  /// @param leafMask the result of [#leafMask] for this shred, with the shred's own bit added
  void add(
      ShredView headers,
      MemorySegment datagram,
      long offset,
      long leafMask,
      long source,
      int origin,
      long receivedNs,
      long nowNs) {
    if (head - tail == CAPACITY) {
      dropOldest();
    }
    if (entries.size() < CAPACITY) {
      entries.add(new Entry()); // lazily, so that only a flooded node needs the memory
    }
    Entry entry = entry(head);
    MemorySegment.copy(datagram, offset, entry.shred, 0, headers.length());
    entry.isWaiting = true;
    entry.key = key(headers);
    entry.leafMask = leafMask;
    entry.source = source;
    entry.origin = origin;
    entry.receivedNs = receivedNs;
    entry.deferredNs = nowNs;
    entry.previous = newestByBucket[bucket(entry.key)];
    newestByBucket[bucket(entry.key)] = head++;
  }

  /// Passes to `handler` the waiting shreds that have the same FEC set and signature as `verified`.
  void release(ShredView verified, Handler handler) {
    long key = key(verified);
    for (long cursor = newestByBucket[bucket(key)];
        cursor >= tail;
        cursor = entry(cursor).previous) {
      Entry entry = entry(cursor);
      if (entry.isWaiting && entry.key == key) {
        entry.isWaiting = false;
        ShredRefusal _ = view.parseHeaders(entry.shred, 0, ShredLayout.MAX_SHRED_BYTES);
        handler.onShred(view, entry.shred, entry.source, entry.origin, entry.receivedNs);
      }
    }
  }

  void expire(long nowNs) {
    while (tail < head && nowNs - entry(tail).deferredNs >= MAX_AGE_NS) {
      dropOldest();
    }
  }

  void clear() {
    while (tail < head) {
      dropOldest();
    }
  }

  private void dropOldest() {
    Entry entry = entry(tail++);
    if (entry.isWaiting) {
      dropped.accept(entry.source);
    }
  }

  private Entry entry(long sequence) {
    return entries.get((int) sequence & (CAPACITY - 1));
  }

  private long key(ShredView shred) {
    long key = mix(mix(seed ^ shred.slot()) ^ shred.fecSetIndex());
    for (int cursor = 0; cursor < ShredLayout.SIGNATURE_BYTES; cursor += Long.BYTES) {
      key = mix(key ^ shred.longAt(cursor));
    }
    return key;
  }

  private static long mix(long value) {
    return (value ^ (value >>> 32)) * 0x9e3779b97f4a7c15L;
  }

  private static int bucket(long key) {
    return (int) (key >>> (Long.SIZE - BUCKET_BITS));
  }
}
