package org.vexor.packet.frame;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.Random;
import java.util.concurrent.atomic.AtomicIntegerArray;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class ByteRingTest {
  private static final int CAPACITY_BYTES = 4096;

  private final ByteRing ring = new ByteRing(CAPACITY_BYTES);

  @Property(tries = 50)
  void deliversMessagesInOrder(@ForAll long seed) {
    var random = new Random(seed);
    var expected = new ArrayDeque<byte[]>();
    for (int iteration = 0; iteration < 500; iteration++) {
      byte[] message = new byte[1 + random.nextInt(CAPACITY_BYTES / 8 - 8)];
      random.nextBytes(message);
      int at = ring.claim(message.length);
      if (at != ByteRing.FULL) {
        MemorySegment.copy(message, 0, ring.memory(), ValueLayout.JAVA_BYTE, at, message.length);
        ring.commit(at, message.length);
        expected.add(message);
      }
      if (at == ByteRing.FULL || random.nextBoolean()) {
        int limit = 1 + random.nextInt(4);
        int read =
            ring.read(
                (from, length) ->
                    assertArrayEquals(
                        expected.remove(),
                        ring.memory().asSlice(from, length).toArray(ValueLayout.JAVA_BYTE)),
                limit);
        assertTrue(read > 0, "a non-empty ring must deliver a message");
      }
    }
    ring.read((_, _) -> expected.remove(), Integer.MAX_VALUE);
    assertTrue(expected.isEmpty() && ring.isEmpty());
  }

  @Test
  void rejectsOversizedMessage() {
    assertEquals(ByteRing.FULL, ring.claim(CAPACITY_BYTES / 8));
  }

  @Test
  void consumesMessageEvenIfReaderThrows() {
    ring.commit(ring.claim(8), 8);
    assertThrows(
        IllegalStateException.class,
        () ->
            ring.read(
                (_, _) -> {
                  throw new IllegalStateException("reader");
                },
                1));
    assertTrue(ring.isEmpty());
  }

  @Test
  void deliversEachMessageOfConcurrentProducersOnce() throws InterruptedException {
    int writers = 3;
    int perWriter = 20_000;
    var deliveryCounts = new AtomicIntegerArray(writers * perWriter);
    var threads = new Thread[writers];
    for (int writer = 0; writer < writers; writer++) {
      int first = writer * perWriter;
      threads[writer] =
          Thread.ofPlatform()
              .start(
                  () -> {
                    for (int number = first; number < first + perWriter; number++) {
                      int at = ring.claim(Integer.BYTES);
                      while (at == ByteRing.FULL) {
                        Thread.onSpinWait();
                        at = ring.claim(Integer.BYTES);
                      }
                      ring.memory().set(ValueLayout.JAVA_INT, at, number);
                      ring.commit(at, Integer.BYTES);
                    }
                  });
    }
    for (int read = 0; read < writers * perWriter; ) {
      read +=
          ring.read(
              (at, _) ->
                  deliveryCounts.incrementAndGet(ring.memory().get(ValueLayout.JAVA_INT, at)),
              64);
    }
    for (Thread thread : threads) {
      thread.join();
    }
    for (int number = 0; number < deliveryCounts.length(); number++) {
      assertEquals(1, deliveryCounts.get(number), "deliveries of message " + number);
    }
  }
}
