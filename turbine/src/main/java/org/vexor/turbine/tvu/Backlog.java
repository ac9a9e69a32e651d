package org.vexor.turbine.tvu;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import org.vexor.turbine.shred.ShredLayout;

/// A bounded FIFO queue of unverified shreds in native memory. It allocates a chunk only when all
/// earlier ones are in use, so its memory is that of its greatest length so far. Not thread-safe.
final class Backlog {
  // Offsets in an entry.
  private static final long SOURCE = 0;
  private static final long RECEIVED_NS = 8;
  private static final long LENGTH = 16;
  private static final int SHRED = 24;

  /// A multiple of the cache line size.
  private static final int ENTRY_BYTES = (SHRED + ShredLayout.MAX_SHRED_BYTES + 63) & -64;

  private static final int CHUNK_ENTRIES = 128;
  private static final int CHUNK_BYTES = CHUNK_ENTRIES * ENTRY_BYTES;

  interface Handler {
    /// Handles a shred, which is valid until the next [#add].
    void onShred(MemorySegment memory, long offset, int length, long source, long receivedNs);
  }

  private final ArrayDeque<MemorySegment> used = new ArrayDeque<>();
  private final ArrayDeque<MemorySegment> free = new ArrayDeque<>();
  private final int capacity;

  // The positions of the oldest entry and of the next new one, counted from the first used chunk.
  private int head;
  private int tail;

  Backlog(long maxBytes) {
    // Both ends of the queue can be in the middle of a chunk, which takes one more chunk.
    capacity = (int) (maxBytes / CHUNK_BYTES - 1) * CHUNK_ENTRIES;
  }

  /// Returns the maximum number of shreds.
  int capacity() {
    return capacity;
  }

  int size() {
    return tail - head;
  }

  boolean isEmpty() {
    return head == tail;
  }

  boolean isFull() {
    return size() == capacity;
  }

  /// Appends a copy of a shred. The queue must not be full.
  void add(MemorySegment datagram, long offset, int length, long source, long receivedNs) {
    if (tail == used.size() * CHUNK_ENTRIES) {
      used.addLast(free.isEmpty() ? Arena.ofAuto().allocate(CHUNK_BYTES, 64) : free.removeLast());
    }
    MemorySegment chunk = used.getLast();
    long entry = offset(tail++);
    chunk.set(JAVA_LONG, entry + SOURCE, source);
    chunk.set(JAVA_LONG, entry + RECEIVED_NS, receivedNs);
    chunk.set(JAVA_LONG, entry + LENGTH, length);
    MemorySegment.copy(datagram, offset, chunk, entry + SHRED, length);
  }

  /// Removes the oldest shred and passes it to `handler`. The queue must not be empty.
  void remove(Handler handler) {
    MemorySegment chunk = used.getFirst();
    long entry = offset(head++);
    if (head == CHUNK_ENTRIES) {
      free.addLast(used.removeFirst());
      head = 0;
      tail -= CHUNK_ENTRIES;
    }
    handler.onShred(
        chunk,
        entry + SHRED,
        (int) chunk.get(JAVA_LONG, entry + LENGTH),
        chunk.get(JAVA_LONG, entry + SOURCE),
        chunk.get(JAVA_LONG, entry + RECEIVED_NS));
  }

  private static long offset(int position) {
    return (long) (position % CHUNK_ENTRIES) * ENTRY_BYTES;
  }
}
