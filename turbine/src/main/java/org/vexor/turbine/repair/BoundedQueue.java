package org.vexor.turbine.repair;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A bounded, lock-free queue. Thread-safe.
final class BoundedQueue<T> {
  private final ConcurrentLinkedQueue<T> things = new ConcurrentLinkedQueue<>();
  private final AtomicInteger room;

  BoundedQueue(int places) {
    room = new AtomicInteger(places);
  }

  /// Returns false if the queue is full.
  boolean offer(T thing) {
    if (room.decrementAndGet() < 0) {
      room.incrementAndGet();
      return false;
    }
    return things.add(thing);
  }

  /// The oldest element; null if the queue is empty.
  @Nullable T poll() {
    T thing = things.poll();
    if (thing != null) {
      room.incrementAndGet();
    }
    return thing;
  }

  /// Free capacity.
  int remaining() {
    return room.get();
  }
}
