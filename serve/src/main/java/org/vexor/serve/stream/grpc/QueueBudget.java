package org.vexor.serve.stream.grpc;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// Limits the memory of all [Outbox] queues together. While they use more than half of the limit, a
/// queue has room only when it is nearly empty. While they exceed the limit, [StreamingCalls] ends
/// calls. One large block is allowed beyond the limit, so that any valid block passes with a small
/// heap. Thread-safe.
final class QueueBudget {
  /// The heap memory that a queued message takes in addition to its contents.
  private static final int OVERHEAD_BYTES = 32;

  /// A queue is nearly empty below the limit divided by this number. A compressed call is written
  /// by another thread, so its queue is often not quite empty even though its client keeps up.
  private static final int NEARLY_EMPTY_DIVISOR = 1_024;

  /// An upper bound of a block's entry batches: 32,768 data shreds with less than 1 KiB each.
  private static final long MAX_BLOCK_BYTES = 32 << 20;

  /// The size allowed for the updates of such a block.
  private static final long MAX_UPDATE_BYTES = MAX_BLOCK_BYTES * 3 / 2;

  private final long maxBytesPerCall;
  private final long maxBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final LongSupplier blockBytes;

  /// Creates a budget.
  ///
  /// @param blockBytes supplies the size of the blocks that replaying calls hold, which count too
  QueueBudget(long maxBytesPerCall, long maxBytes, LongSupplier blockBytes) {
    this.blockBytes = blockBytes;
    this.maxBytesPerCall = maxBytesPerCall;
    this.maxBytes = maxBytes;
  }

  /// Counts messages that enter a queue. A body that several messages share is counted once.
  void add(List<Encoded> messages) {
    long added = 0;
    for (Encoded message : messages) {
      added += size(message, message.body().references.getAndIncrement() == 0);
    }
    usedBytes.addAndGet(added);
  }

  /// Stops counting messages that leave a queue. A shared body counts until its last message
  /// leaves.
  void remove(List<Encoded> messages) {
    long removed = 0;
    for (Encoded message : messages) {
      removed += size(message, message.body().references.decrementAndGet() == 0);
    }
    usedBytes.addAndGet(-removed);
  }

  private static int size(Encoded message, boolean withBody) {
    return OVERHEAD_BYTES + (withBody ? message.length() : message.head().length);
  }

  /// Whether a queue that holds `queuedBytes` has room for more messages.
  boolean hasRoom(long queuedBytes) {
    return queuedBytes < maxBytesPerCall
        && (queuedBytes <= maxBytes / NEARLY_EMPTY_DIVISOR || usedBytes() <= maxBytes / 2);
  }

  /// Whether a block or a queue of this size is large: more than a quarter of the limit.
  boolean isLarge(long bytes) {
    return bytes > maxBytes / 4;
  }

  /// Whether the limit is exceeded without the allowance for a large block. Replayed blocks count
  /// only up to their own limit, which their reads enforce.
  ///
  /// @param longestQueue the most bytes that one call has queued
  /// @param mostRetained the most bytes that one call retains
  boolean isExceeded(long longestQueue, long mostRetained) {
    return freeBytes(longestQueue, mostRetained) < 0;
  }

  /// Whether the update of a block of `bytes` fits, beside the queues and `lingeringBytes`.
  boolean fitsBlock(long bytes, long longestQueue, long lingeringBytes) {
    long updateBytes = bytes * MAX_UPDATE_BYTES / MAX_BLOCK_BYTES;
    return updateBytes + lingeringBytes <= freeBytes(Math.max(longestQueue, updateBytes), 0);
  }

  private long freeBytes(long longestQueue, long mostRetained) {
    long allowance =
        (isLarge(longestQueue) ? Math.min(longestQueue, MAX_UPDATE_BYTES) : 0)
            + (isLarge(mostRetained) ? Math.min(mostRetained, MAX_BLOCK_BYTES) : 0);
    return maxBytes + allowance - usedBytes.get() - Math.min(blockBytes.getAsLong(), maxBytes / 4);
  }

  long usedBytes() {
    return usedBytes.get() + blockBytes.getAsLong();
  }
}
