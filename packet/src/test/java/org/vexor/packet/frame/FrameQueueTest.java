package org.vexor.packet.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Datagram;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.frame.FrameQueue.Offer;
import org.vexor.packet.memory.MemoryNetwork;

final class FrameQueueTest {
  private static final int FRAMES = 64;

  private final MemoryNetwork network = new MemoryNetwork(3, () -> 0);
  private final PacketEngine engine =
      network.engine(EngineOptions.DEFAULT.withFrames(FRAMES, FRAMES));
  private final MemorySegment payload = Arena.ofAuto().allocate(4);
  private final List<Offer> offers = new ArrayList<>();
  private final List<Integer> drainedValues = new ArrayList<>();

  @AfterEach
  void close() {
    engine.close();
  }

  /// Opens a port that offers each received datagram to the queue, and records the result.
  private PacketPort openPort(FrameQueue queue) {
    return engine.open(
        PortOptions.bind(Endpoint.parse("10.0.0.1:1")),
        (_, datagram) -> offers.add(queue.offer(datagram)));
  }

  /// Queues a datagram that is addressed to the sending port. The datagram arrives within two calls
  /// of `doWork`: one to send it and one to receive it.
  private void send(PacketPort port, int value) {
    payload.set(ValueLayout.JAVA_INT, 0, value);
    assertTrue(port.send(payload, 0, 4, port.localEndpoint()));
  }

  private void collectValue(MemorySegment segment, long offset, int length, long receivedNs) {
    assertEquals(4, length);
    drainedValues.add(segment.get(ValueLayout.JAVA_INT_UNALIGNED, offset));
  }

  /// The third argument of the queue's constructor is its initial index, here just below 0.
  @Test
  void preservesOrderAndContentAcrossIndexWraparound() {
    var queue = new FrameQueue(engine, 8, -5);
    PacketPort port = openPort(queue);
    for (int i = 0; i < 40; i++) {
      send(port, i);
      engine.doWork();
      engine.doWork();
      if (i % 7 == 6) {
        assertEquals(7, queue.size());
        assertEquals(7, queue.drain(this::collectValue, 100));
      }
    }
    queue.drain(this::collectValue, 100);
    for (int i = 0; i < 40; i++) {
      assertEquals(i, drainedValues.get(i));
    }
    assertEquals(40, offers.stream().filter(offer -> offer == Offer.TAKEN).count());
  }

  @Test
  void rejectsOffersWhileFull() {
    var queue = new FrameQueue(engine, 4, Integer.MAX_VALUE - 1);
    PacketPort port = openPort(queue);
    for (int i = 0; i < 6; i++) {
      send(port, i);
    }
    engine.doWork();
    engine.doWork();
    assertEquals(List.of(Offer.FULL, Offer.FULL), offers.subList(4, 6));
    assertEquals(2, queue.drain(this::collectValue, 2));
    send(port, 6);
    engine.doWork();
    engine.doWork();
    assertEquals(Offer.TAKEN, offers.getLast());
    queue.drain(this::collectValue, 100);
    assertEquals(List.of(0, 1, 2, 3, 6), drainedValues);
  }

  @Test
  void reportsWhenFrameCannotBeRetained() {
    var queue = new FrameQueue(engine, 2 * FRAMES);
    PacketPort port = openPort(queue);
    for (int i = 0; i < FRAMES; i++) {
      send(port, i);
      engine.doWork();
      engine.doWork();
    }
    assertEquals(Offer.NOT_RETAINED, offers.getLast());
    int queued = queue.drain(this::collectValue, 1000);
    assertEquals(queued, offers.stream().filter(offer -> offer == Offer.TAKEN).count());
    send(port, 99);
    engine.doWork();
    engine.doWork();
    assertEquals(Offer.TAKEN, offers.getLast(), "drained frames must be reusable");
  }

  @Test
  void consumerExceptionLosesOnlyCurrentFrame() {
    var queue = new FrameQueue(engine, 8);
    PacketPort port = openPort(queue);
    for (int round = 0; round < FRAMES; round++) {
      send(port, 2 * round);
      send(port, 2 * round + 1);
      engine.doWork();
      engine.doWork();
      assertThrows(
          IllegalStateException.class,
          () ->
              queue.drain(
                  (_, _, _, _) -> {
                    throw new IllegalStateException("consumer failure");
                  },
                  8));
      assertEquals(1, queue.drain(this::collectValue, 8));
    }
    assertEquals(FRAMES, drainedValues.size());
  }

  @Test
  void rejectsOffersAfterClose() {
    var queue = new FrameQueue(engine, 8);
    PacketPort port = openPort(queue);
    send(port, 1);
    engine.doWork();
    engine.doWork();
    queue.close();
    send(port, 2);
    engine.doWork();
    engine.doWork();
    assertEquals(List.of(Offer.TAKEN, Offer.FULL), offers);
    assertEquals(1, queue.drain(this::collectValue, 8));
  }

  @Test
  void consumerThreadSeesEachAcceptedFrameOnceAndInOrder() throws InterruptedException {
    var queue = new FrameQueue(engine, 16, -1000);
    PacketPort port = openPort(queue);
    var done = new AtomicBoolean();
    var consumer =
        new Thread(
            () -> {
              while (!done.get() || queue.size() > 0) {
                if (queue.drain(this::collectValue, 5) == 0) {
                  Thread.onSpinWait();
                }
              }
            });
    consumer.start();
    for (int i = 0; i < 50_000; i++) {
      send(port, i);
      engine.doWork();
      engine.doWork();
      while (offers.getLast() == Offer.FULL && queue.size() == 16) {
        Thread.onSpinWait();
      }
    }
    done.set(true);
    consumer.join();
    assertEquals(50_000, offers.size());
    int drainedIndex = 0;
    for (int i = 0; i < offers.size(); i++) {
      if (offers.get(i) == Offer.TAKEN) {
        assertEquals(i, drainedValues.get(drainedIndex++));
      }
    }
    assertEquals(drainedIndex, drainedValues.size());
    assertTrue(drainedIndex > 20_000, "too few offers were accepted: " + drainedIndex);
  }

  /// Runs for more rounds than the engine has frames, so that a leak would exhaust them.
  @Test
  void releasesFrameIfClosedDuringOffer() {
    PacketPort port =
        engine.open(
            PortOptions.bind(Endpoint.parse("10.0.0.1:1")),
            (_, datagram) -> {
              var queue = new FrameQueue(engine, 8, -1);
              offers.add(queue.offer(closingOnRetain(datagram, queue)));
            });
    for (int i = 0; i < 2 * FRAMES; i++) {
      send(port, i);
      engine.doWork();
      engine.doWork();
    }
    assertEquals(Collections.nCopies(2 * FRAMES, Offer.FULL), offers);
  }

  /// Wraps a datagram so that `retain` closes the queue, which simulates a close during an offer.
  private static Datagram closingOnRetain(Datagram datagram, FrameQueue queue) {
    return (Datagram)
        Proxy.newProxyInstance(
            Datagram.class.getClassLoader(),
            new Class<?>[] {Datagram.class},
            (_, method, arguments) -> {
              if (method.getName().equals("retain")) {
                queue.close();
              }
              return method.invoke(datagram, arguments);
            });
  }
}
