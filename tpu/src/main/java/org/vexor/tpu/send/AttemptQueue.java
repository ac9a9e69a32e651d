package org.vexor.tpu.send;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A bounded queue of send attempts, ordered by their transactions' [Priority] and then by arrival.
/// Thread-safe.
final class AttemptQueue {
  private final int capacity;
  private final AtomicInteger size = new AtomicInteger();
  private final List<Queue<Attempt>> queuesByPriority = new ArrayList<>();

  AttemptQueue(int capacity) {
    this.capacity = capacity;
    for (Priority _ : Priority.values()) {
      queuesByPriority.add(new ConcurrentLinkedQueue<>());
    }
  }

  int size() {
    return size.get();
  }

  boolean isEmpty() {
    return size.get() == 0;
  }

  /// Adds an attempt. Returns false if the queue is full.
  boolean offer(Attempt attempt) {
    if (size.incrementAndGet() > capacity) {
      size.decrementAndGet();
      return false;
    }
    return queuesByPriority.get(attempt.pending().request().priority().ordinal()).add(attempt);
  }

  /// Removes and returns the oldest attempt of the highest priority, or null if the queue is empty.
  @Nullable Attempt poll() {
    if (size.get() == 0) {
      return null;
    }
    for (int i = 0; i < queuesByPriority.size(); i++) {
      Attempt head = queuesByPriority.get(i).poll();
      if (head != null) {
        size.decrementAndGet();
        return head;
      }
    }
    return null;
  }

  /// Removes and returns an attempt of any priority that was queued before `cutoffNs`, or null if
  /// there is none.
  @Nullable Attempt pollOlder(long cutoffNs) {
    for (int i = 0; i < queuesByPriority.size(); i++) {
      Attempt head = queuesByPriority.get(i).peek();
      // The removal fails if another thread has polled the attempt meanwhile.
      if (head != null && head.queuedNs() - cutoffNs < 0 && queuesByPriority.get(i).remove(head)) {
        size.decrementAndGet();
        return head;
      }
    }
    return null;
  }
}
