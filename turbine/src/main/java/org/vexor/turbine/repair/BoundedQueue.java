package org.vexor.turbine.repair;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A bounded, lock-free queue. Thread-safe.
final class BoundedQueue<T> {
  private final ConcurrentLinkedQueue<T> elements = new ConcurrentLinkedQueue<>();
  private final AtomicInteger remainingCapacity;

  BoundedQueue(int capacity) {
    remainingCapacity = new AtomicInteger(capacity);
  }

  /// Appends an element, or returns false if the queue is full.
  boolean offer(T element) {
    if (remainingCapacity.decrementAndGet() < 0) {
      remainingCapacity.incrementAndGet();
      return false;
    }
    return elements.add(element);
  }

  /// Removes and returns the oldest element, or returns null if the queue is empty.
  @Nullable T poll() {
    T element = elements.poll();
    if (element != null) {
      remainingCapacity.incrementAndGet();
    }
    return element;
  }

  /// Returns the number of elements that can still be added.
  int remaining() {
    return remainingCapacity.get();
  }
}
