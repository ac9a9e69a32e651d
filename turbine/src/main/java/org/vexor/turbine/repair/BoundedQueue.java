package org.vexor.turbine.repair;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// So many things on their way between threads, without a lock. Any thread.
final class BoundedQueue<T> {
  private final ConcurrentLinkedQueue<T> things = new ConcurrentLinkedQueue<>();
  private final AtomicInteger room;

  BoundedQueue(int places) {
    room = new AtomicInteger(places);
  }

  /// Takes one, if there is room.
  boolean offer(T thing) {
    if (room.decrementAndGet() < 0) {
      room.incrementAndGet();
      return false;
    }
    return things.add(thing);
  }

  /// The oldest; null when there is none.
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
