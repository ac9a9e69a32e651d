package org.vexor.packet.frame;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A lock-free, multi-producer, single-consumer ring buffer of variable-length messages.
///
/// Each message starts at an offset that is a multiple of 8, with a header that holds its length.
/// The producer writes the length last. A length of 0 means that the message is not committed yet,
/// so the consumer zeroes the space that it has read before releasing it. A negative length marks
/// padding at the end of the buffer.
public final class ByteRing {
  /// Returned by [#claim] if the ring is full or the message is too large.
  public static final int FULL = -1;

  private static final int HEADER_BYTES = 8;
  private static final VarHandle LENGTH = ValueLayout.JAVA_INT.varHandle();

  private final MemorySegment memory;
  private final int capacity;
  private final int mask;

  /// The total number of bytes that producers have claimed. It is masked to get an offset.
  private final AtomicLong writePosition = new AtomicLong();

  /// The total number of bytes that the consumer has read. It is masked to get an offset.
  private final AtomicLong readPosition = new AtomicLong();

  /// Whether the consumer is in [#await].
  private volatile boolean sleeping;

  /// Whether [#wakeup] was called since the last [#await] returned.
  private volatile boolean woken;

  private volatile @Nullable Thread consumer;

  /// Receives messages on the consumer's thread.
  @FunctionalInterface
  public interface Reader {
    /// Handles a message, which is valid until this method returns.
    ///
    /// @param offset its offset in [#memory], as returned by [#claim]
    void message(int offset, int length);
  }

  /// Creates an empty ring buffer.
  ///
  /// @param capacityBytes the capacity, a power of two. One message, including its 8-byte header,
  ///   can use at most an eighth of it
  public ByteRing(int capacityBytes) {
    memory = Arena.ofAuto().allocate(capacityBytes, Long.BYTES);
    capacity = capacityBytes;
    mask = capacityBytes - 1;
  }

  /// Returns the memory that holds the messages.
  public MemorySegment memory() {
    return memory;
  }

  /// Reserves space for a message. The caller must then call [#commit]. Thread-safe.
  ///
  /// @return the offset in [#memory], or [#FULL] if there is no space or the message is too large
  /// @throws IllegalArgumentException if `length` is not positive
  public int claim(int length) {
    if (length <= 0) {
      throw new IllegalArgumentException("the message length must be positive: " + length);
    }
    if (length > capacity / 8 - HEADER_BYTES) {
      return FULL;
    }
    int slotBytes = HEADER_BYTES + (length + 7 & -8);
    while (true) {
      long position = writePosition.get();
      int bytesToEnd = capacity - (int) (position & mask);
      int padding = bytesToEnd < slotBytes ? bytesToEnd : 0;
      if (position + padding + slotBytes - readPosition.get() > capacity) {
        return FULL;
      }
      if (writePosition.compareAndSet(position, position + padding + slotBytes)) {
        if (padding > 0) {
          LENGTH.setRelease(memory, position & mask, -padding);
        }
        return (int) (position + padding & mask) + HEADER_BYTES;
      }
    }
  }

  /// Publishes a claimed message to the consumer.
  ///
  /// @param offset the offset that [#claim] returned
  /// @param length the length that was passed to [#claim]
  public void commit(int offset, int length) {
    LENGTH.setRelease(memory, (long) offset - HEADER_BYTES, length);
  }

  /// Delivers up to `limit` messages in order. Only the consumer's thread may call this.
  ///
  /// @return the number of messages delivered
  public int read(Reader reader, int limit) {
    int messageCount = 0;
    while (messageCount < limit) {
      long position = readPosition.get();
      long offset = position & mask;
      int length = (int) LENGTH.getAcquire(memory, offset);
      if (length == 0) {
        break;
      }
      int consumedBytes = length < 0 ? -length : HEADER_BYTES + (length + 7 & -8);
      try {
        if (length > 0) {
          messageCount++;
          reader.message((int) offset + HEADER_BYTES, length);
        }
      } finally {
        memory.asSlice(offset, consumedBytes).fill((byte) 0);
        readPosition.lazySet(position + consumedBytes);
      }
    }
    return messageCount;
  }

  /// Returns whether more than half of the capacity is in use. Thread-safe.
  public boolean isHalfFull() {
    return writePosition.get() - readPosition.get() > capacity / 2;
  }

  /// Returns whether every claimed message has been read.
  public boolean isEmpty() {
    return writePosition.get() == readPosition.get();
  }

  /// Wakes the consumer if it is waiting. Call it after committing. Thread-safe.
  public void signal() {
    // Pairs with the fence in await: either the consumer sees the commit, or this thread sees that
    // `sleeping` is set.
    VarHandle.fullFence();
    if (sleeping) {
      LockSupport.unpark(consumer);
    }
  }

  /// Makes the current or next [#await] return. Thread-safe.
  public void wakeup() {
    woken = true;
    signal();
  }

  /// Waits for [#signal], [#wakeup] or the timeout. Returns at once if the ring is not empty, or if
  /// [#wakeup] was called since the last wait. Only the consumer's thread may call this.
  public void await(long timeoutNs) {
    consumer = Thread.currentThread();
    sleeping = true;
    VarHandle.fullFence();
    if (!woken && isEmpty() && timeoutNs > 0) {
      LockSupport.parkNanos(this, timeoutNs);
    }
    sleeping = false;
    woken = false;
  }
}
