package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.vexor.packet.Datagram;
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
    void onShred(
        ShredView headers,
        MemorySegment shreds,
        long offset,
        long source,
        int origin,
        long receivedNs);
  }

  // The ring is a set of arrays, which a flood writes sequentially.
  private final boolean[] isWaiting = new boolean[CAPACITY];
  private final long[] keys = new long[CAPACITY];
  private final long[] previous = new long[CAPACITY];
  private final long[] leafMasks = new long[CAPACITY];
  private final long[] sources = new long[CAPACITY];
  private final int[] origins = new int[CAPACITY];
  private final long[] receivedTimesNs = new long[CAPACITY];
  private final long[] deferredTimesNs = new long[CAPACITY];
  private final long[] frameHandles = new long[CAPACITY];
  private final MemorySegment[] segments = new MemorySegment[CAPACITY];
  private final long[] offsets = new long[CAPACITY];
  private final int[] lengths = new int[CAPACITY];

  /// The shreds without a retained frame. Allocated for the first, so that only a flooded node
  /// needs the memory.
  private MemorySegment copies = MemorySegment.NULL;

  /// The owner of the retained frames. A verifier receives directly from at most one engine.
  private ShredFrames owner = ShredFrames.NONE;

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

  /// Returns a bit mask of the Merkle leaf indexes of the shreds that were deferred with a [#key].
  long leafMask(long key) {
    long cursor = newestByBucket[bucket(key)];
    for (int probe = 0; probe < MAX_PROBES && cursor >= tail; probe++) {
      if (keys[index(cursor)] == key) {
        return leafMasks[index(cursor)];
      }
      cursor = previous[index(cursor)];
    }
    return 0;
  }

  /// Retains or copies a shred, dropping the oldest one if the ring is full.
  ///
  /// @param leafMask the result of [#leafMask] for this shred, with the shred's own bit added
  void add(
      ShredView headers,
      MemorySegment datagram,
      long offset,
      ShredFrames frames,
      long key,
      long leafMask,
      long source,
      int origin,
      long receivedNs,
      long nowNs) {
    if (head - tail == CAPACITY) {
      dropOldest();
    }
    int index = index(head);
    frameHandles[index] = frames.retain();
    if (frameHandles[index] == Datagram.NOT_RETAINED) {
      copy(index, datagram, offset, headers.length());
    } else {
      owner = frames;
      segments[index] = datagram;
      offsets[index] = offset;
    }
    lengths[index] = headers.length();
    isWaiting[index] = true;
    keys[index] = key;
    leafMasks[index] = leafMask;
    sources[index] = source;
    origins[index] = origin;
    receivedTimesNs[index] = receivedNs;
    deferredTimesNs[index] = nowNs;
    previous[index] = newestByBucket[bucket(key)];
    newestByBucket[bucket(key)] = head++;
  }

  private void copy(int index, MemorySegment datagram, long offset, int length) {
    if (copies.byteSize() == 0) {
      copies = MemorySegment.ofArray(new byte[CAPACITY * ShredLayout.MAX_SHRED_BYTES]);
    }
    segments[index] = copies;
    offsets[index] = (long) index * ShredLayout.MAX_SHRED_BYTES;
    MemorySegment.copy(datagram, offset, copies, offsets[index], length);
  }

  /// Passes to `handler` the waiting shreds that have the same FEC set and signature as `verified`.
  void release(ShredView verified, Handler handler) {
    long key = key(verified);
    for (long cursor = newestByBucket[bucket(key)];
        cursor >= tail;
        cursor = previous[index(cursor)]) {
      int index = index(cursor);
      if (isWaiting[index] && keys[index] == key) {
        isWaiting[index] = false;
        ShredRefusal _ = view.parseHeaders(segments[index], offsets[index], lengths[index]);
        handler.onShred(
            view,
            segments[index],
            offsets[index],
            sources[index],
            origins[index],
            receivedTimesNs[index]);
      }
    }
  }

  void expire(long nowNs) {
    while (tail < head && nowNs - deferredTimesNs[index(tail)] >= MAX_AGE_NS) {
      dropOldest();
    }
  }

  void clear() {
    while (tail < head) {
      dropOldest();
    }
  }

  private void dropOldest() {
    int index = index(tail++);
    if (frameHandles[index] != Datagram.NOT_RETAINED) {
      owner.release(frameHandles[index]);
    }
    if (isWaiting[index]) {
      dropped.accept(sources[index]);
    }
  }

  private static int index(long sequence) {
    return (int) sequence & (CAPACITY - 1);
  }

  /// Returns a hash of a shred's FEC set and signature.
  long key(ShredView shred) {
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
