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
      int offset = ring.claim(message.length);
      if (offset != ByteRing.FULL) {
        MemorySegment.copy(
            message, 0, ring.memory(), ValueLayout.JAVA_BYTE, offset, message.length);
        ring.commit(offset, message.length);
        expected.add(message);
      }
      if (offset == ByteRing.FULL || random.nextBoolean()) {
        int limit = 1 + random.nextInt(4);
        int readCount =
            ring.read(
                (messageOffset, length) ->
                    assertArrayEquals(
                        expected.remove(),
                        ring.memory()
                            .asSlice(messageOffset, length)
                            .toArray(ValueLayout.JAVA_BYTE)),
                limit);
        assertTrue(readCount > 0, "a non-empty ring must deliver a message");
      }
    }
    ring.read((_, _) -> expected.remove(), Integer.MAX_VALUE);
    assertTrue(expected.isEmpty() && ring.isEmpty());
  }

  @Test
  void rejectsOversizedMessage() {
    assertEquals(ByteRing.FULL, ring.claim(CAPACITY_BYTES / 8));
    assertEquals(ByteRing.FULL, ring.claim(Integer.MAX_VALUE));
    assertTrue(ring.isEmpty());
  }

  @Test
  void rejectsNonPositiveLengthWithoutBlockingTheRing() {
    assertThrows(IllegalArgumentException.class, () -> ring.claim(0));
    assertThrows(IllegalArgumentException.class, () -> ring.claim(-1));
    ring.commit(ring.claim(1), 1);
    assertEquals(1, ring.read((_, length) -> assertEquals(1, length), 2));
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
    int writerCount = 3;
    int messagesPerWriter = 20_000;
    var deliveryCounts = new AtomicIntegerArray(writerCount * messagesPerWriter);
    var threads = new Thread[writerCount];
    for (int writer = 0; writer < writerCount; writer++) {
      int firstNumber = writer * messagesPerWriter;
      threads[writer] =
          Thread.ofPlatform()
              .start(
                  () -> {
                    for (int number = firstNumber;
                        number < firstNumber + messagesPerWriter;
                        number++) {
                      int offset = ring.claim(Integer.BYTES);
                      while (offset == ByteRing.FULL) {
                        Thread.onSpinWait();
                        offset = ring.claim(Integer.BYTES);
                      }
                      ring.memory().set(ValueLayout.JAVA_INT, offset, number);
                      ring.commit(offset, Integer.BYTES);
                    }
                  });
    }
    for (int readCount = 0; readCount < writerCount * messagesPerWriter; ) {
      readCount +=
          ring.read(
              (offset, _) ->
                  deliveryCounts.incrementAndGet(ring.memory().get(ValueLayout.JAVA_INT, offset)),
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
