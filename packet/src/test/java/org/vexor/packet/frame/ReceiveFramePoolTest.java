package org.vexor.packet.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

final class ReceiveFramePoolTest {
  private static final int FRAMES = 8;

  /// Checks that no sequence of operations on the pool duplicates or leaks a frame. Each number in
  /// `steps` selects an operation: take a free frame (0 and 1), retain a taken frame (2), give a
  /// taken frame back (3), release a retained frame (4), or reclaim the released frames (5).
  @Property(tries = 500)
  void neverDuplicatesOrLeaksFrames(
      @ForAll @Size(max = 200) List<@IntRange(min = 0, max = 5) Integer> steps) {
    var framePool = new ReceiveFramePool(FRAMES, 2);
    var ownedFrames = new ArrayDeque<Integer>();
    Map<Integer, Integer> refCounts = new HashMap<>();
    for (int step : steps) {
      switch (step) {
        case 0, 1 -> {
          int frame = framePool.take();
          if (frame != ReceiveFramePool.NONE) {
            assertFalse(ownedFrames.contains(frame));
            assertFalse(refCounts.containsKey(frame));
            ownedFrames.add(frame);
          }
        }
        case 2 -> {
          if (!ownedFrames.isEmpty() && framePool.retain(ownedFrames.peekLast())) {
            refCounts.merge(ownedFrames.peekLast(), 1, Integer::sum);
          }
        }
        case 3 -> {
          if (!ownedFrames.isEmpty()) {
            framePool.give(ownedFrames.pollFirst());
          }
        }
        case 4 -> {
          if (!refCounts.isEmpty()) {
            int frame = refCounts.keySet().iterator().next();
            framePool.release(frame);
            refCounts.computeIfPresent(frame, (_, count) -> count == 1 ? null : count - 1);
          }
        }
        default -> framePool.reclaim();
      }
      assertTrue(framePool.retained() <= FRAMES - 2);
    }
    ownedFrames.forEach(framePool::give);
    refCounts.forEach(
        (frame, count) -> {
          for (int i = 0; i < count; i++) {
            framePool.release(frame);
          }
        });
    framePool.reclaim();
    assertEquals(FRAMES, framePool.available());
    assertEquals(0, framePool.retained());
  }

  @Test
  void reclaimsAllFramesReleasedConcurrently() throws InterruptedException {
    var framePool = new ReceiveFramePool(64, 4);
    var framesToRelease = new ConcurrentLinkedQueue<Integer>();
    int total = 100_000;
    var threads = new ArrayList<Thread>();
    var released = new AtomicInteger();
    for (int i = 0; i < 2; i++) {
      threads.add(
          Thread.ofPlatform()
              .start(
                  () -> {
                    while (released.get() < total) {
                      Integer frame = framesToRelease.poll();
                      if (frame == null) {
                        Thread.onSpinWait();
                      } else {
                        framePool.release(frame);
                        released.incrementAndGet();
                      }
                    }
                  }));
    }
    int handedOverCount = 0;
    while (handedOverCount < total) {
      int frame = framePool.take();
      if (frame == ReceiveFramePool.NONE) {
        Thread.onSpinWait();
        continue;
      }
      if (framePool.retain(frame)) {
        framesToRelease.add(frame);
        handedOverCount++;
      }
      framePool.give(frame);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    framePool.reclaim();
    assertEquals(64, framePool.available());
    assertEquals(0, framePool.retained());
  }
}
