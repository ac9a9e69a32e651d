package org.vexor.linux.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.Syscall;

/// A fixed-capacity set of descriptors for ppoll(2). It does not own them, and waiting does not
/// allocate. Not thread-safe.
public final class PollSet implements AutoCloseable {
  public static final short POLLIN = 1;
  public static final short POLLOUT = 4;

  private static final long ENTRY_BYTES = 8;
  private static final long EVENTS = 4;
  private static final long REVENTS = 6;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final Arena arena = Arena.ofShared();
  private final MemorySegment entries;
  private final MemorySegment timeout = arena.allocate(JAVA_LONG, 2);
  private final int capacity;
  private int size;

  /// @param capacity maximum number of descriptors
  public PollSet(int capacity) {
    this.capacity = capacity;
    entries = arena.allocate(capacity * ENTRY_BYTES, Long.BYTES);
  }

  /// Adds a descriptor.
  ///
  /// @param events [#POLLIN], [#POLLOUT] or both
  /// @return its index, for [#ready]
  public int add(FileDescriptor file, int events) {
    if (size == capacity) {
      throw new IllegalStateException("this PollSet holds " + capacity + " descriptors at most");
    }
    entries.set(JAVA_INT, size * ENTRY_BYTES, file.number());
    entries.set(JAVA_SHORT, size * ENTRY_BYTES + EVENTS, (short) events);
    return size++;
  }

  /// Changes the requested events of the descriptor at `index`.
  public void watch(int index, int events) {
    entries.set(JAVA_SHORT, index * ENTRY_BYTES + EVENTS, (short) events);
  }

  /// Blocks until a descriptor is ready or the timeout expires.
  ///
  /// @param timeoutNs 0 to return immediately, negative to wait indefinitely
  /// @return the number of ready descriptors, 0 on timeout, or `-errno` such as EINTR
  public int await(long timeoutNs) {
    long time = 0;
    if (timeoutNs >= 0) {
      // The kernel overwrites this with the remaining time, so set both fields on each call.
      timeout.setAtIndex(JAVA_LONG, 0, timeoutNs / NANOS_PER_SECOND);
      timeout.setAtIndex(JAVA_LONG, 1, timeoutNs % NANOS_PER_SECOND);
      time = timeout.address();
    }
    return (int) Syscall.PPOLL.call(entries.address(), size, time, 0, 0);
  }

  /// Returns the `revents` bits of the descriptor at `index` from the last [#await].
  public int ready(int index) {
    return entries.get(JAVA_SHORT, index * ENTRY_BYTES + REVENTS);
  }

  @Override
  public void close() {
    if (arena.scope().isAlive()) {
      arena.close();
    }
  }
}
