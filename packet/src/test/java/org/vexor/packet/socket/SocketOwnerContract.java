package org.vexor.packet.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import org.junit.jupiter.api.Test;
import org.vexor.linux.Syscall;
import org.vexor.packet.Datagram;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.testkit.Allocations;
import org.vexor.testkit.Descriptors;

/// The threading and resource contract of kernel socket engines: ownership can be transferred,
/// frames and descriptors never leak, and the steady state does not allocate.
public abstract class SocketOwnerContract extends SocketEngineContract {
  @Test
  void ownershipCanBeTransferred() throws InterruptedException {
    try (PacketEngine engine = engine(OPTIONS)) {
      var received = new int[1];
      PacketPort receiver = open(engine, (_, _) -> received[0]++);
      PacketPort sender = open(engine, (_, _) -> {});
      exchangeOne(engine, sender, receiver, received, 1);
      var handoff = new SynchronousQueue<Integer>();
      Thread otherThread =
          new Thread(
              () -> {
                try {
                  exchangeOne(engine, sender, receiver, received, 2);
                  handoff.put(2);
                  // Block until the main thread has used the engine again, like an idle pooled
                  // thread.
                  handoff.put(3);
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              });
      otherThread.start();
      assertEquals(2, handoff.take());
      exchangeOne(engine, sender, receiver, received, 3);
      receiver.close();
      assertEquals(3, handoff.take());
      otherThread.join();
      assertEquals(3, receiver.counters().received());
    }
  }

  private static void exchangeOne(
      PacketEngine engine,
      PacketPort sender,
      PacketPort receiver,
      int[] received,
      int expectedCount) {
    assertTrue(send(sender, 40, receiver.localEndpoint()));
    drive(() -> received[0] == expectedCount, engine);
  }

  /// Two threads exchange datagrams, and each waits for the other's datagram. A missed wakeup would
  /// make the test time out.
  @Test
  void datagramWakesWaitingThread() throws InterruptedException {
    int rounds = 300;
    try (PacketEngine clientEngine = engine(OPTIONS);
        PacketEngine serverEngine = engine(OPTIONS)) {
      PacketPort echoPort =
          open(
              serverEngine,
              (port, datagram) -> {
                Endpoint from = datagram.source();
                assertTrue(port.send(datagram.segment(), datagram.offset(), 40, from));
              });
      var replies = new int[1];
      PacketPort client = open(clientEngine, (_, _) -> replies[0]++);
      Thread serverThread =
          new Thread(
              () ->
                  sleepUntil(
                      serverEngine,
                      () -> "a waiting thread was not woken",
                      () -> echoPort.counters().sent() == rounds));
      serverThread.start();
      for (int round = 1; round <= rounds; round++) {
        int expected = round;
        assertTrue(send(client, 40, echoPort.localEndpoint()));
        sleepUntil(
            clientEngine, () -> "a waiting thread was not woken", () -> replies[0] == expected);
      }
      serverThread.join();
      assertEquals(rounds, replies[0]);
    }
  }

  /// After another thread closes the engine, its port numbers can be bound again. Binding may fail
  /// until the kernel has dropped its references to the sockets, so the test retries.
  @Test
  void canBeClosedByAnotherThread() throws InterruptedException {
    PacketEngine engine = engine(OPTIONS);
    PacketPort receiver = open(engine, (_, _) -> {});
    PacketPort sender = open(engine, (_, _) -> {});
    var handoff = new SynchronousQueue<Integer>();
    Thread ownerThread =
        new Thread(
            () -> {
              try {
                assertTrue(send(sender, 40, receiver.localEndpoint()));
                drive(() -> receiver.counters().received() == 1, engine);
                handoff.put(1);
                handoff.put(2);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
    ownerThread.start();
    assertEquals(1, handoff.take());
    engine.close();
    try (PacketEngine newEngine = engine(OPTIONS)) {
      var bound = new boolean[1];
      drive(
          () -> {
            try {
              PacketPort _ =
                  newEngine.open(PortOptions.bind(receiver.localEndpoint()), (_, _) -> {});
              bound[0] = true;
            } catch (PortException e) {
              assertTrue(e.outcome().contains("EADDRINUSE"), e::outcome);
            }
            return bound[0];
          });
    }
    assertEquals(2, handoff.take());
    ownerThread.join();
  }

  /// Frames are retained on one thread and released on another. Each must keep its content until it
  /// is released, and all must be reusable afterwards.
  @Test
  void retainedFramesStayIntactAndNeverLeak() throws InterruptedException {
    // Each entry holds the frame handle, the payload offset and the expected sequence number. An
    // empty entry stops the releasing thread.
    var retainedFrames = new ArrayBlockingQueue<long[]>(64);
    var corruptedCount = new int[1];
    // The numbers of datagrams that `receiver` and `finalReceiver` have received.
    var receivedCounts = new int[2];
    var random = new SplittableRandom(11);
    try (PacketEngine engine = engine(OPTIONS)) {
      var frameMemory = new MemorySegment[1];
      Thread releaser =
          new Thread(
              () -> {
                try {
                  while (true) {
                    long[] entry = retainedFrames.take();
                    if (entry.length == 0) {
                      return;
                    }
                    if (frameMemory[0].get(INT, entry[1]) != entry[2]) {
                      corruptedCount[0]++;
                    }
                    engine.release(entry[0]);
                  }
                } catch (InterruptedException e) {
                  Thread.currentThread().interrupt();
                }
              });
      PacketPort receiver =
          open(
              engine,
              (_, datagram) -> {
                receivedCounts[0]++;
                frameMemory[0] = datagram.segment();
                if (random.nextInt(3) > 0) {
                  return;
                }
                long frame = datagram.retain();
                int sequenceNumber = datagram.segment().get(INT, datagram.offset());
                if (frame != Datagram.NOT_RETAINED
                    && !retainedFrames.offer(
                        new long[] {frame, datagram.offset(), sequenceNumber})) {
                  engine.release(frame);
                }
              });
      PacketPort sender = open(engine, (_, _) -> {});
      releaser.start();
      Endpoint to = receiver.localEndpoint();
      for (int i = 0; i < 20_000; i++) {
        long offset = sender.reserve(100);
        sender.sendSegment().set(INT, offset, i);
        sender.commit(100, to.high(), to.low(), to.port());
        if (random.nextInt(40) == 0 || sender.queued() > 200) {
          int committed = i + 1;
          drive(() -> receivedCounts[0] == committed, engine);
        }
      }
      drive(() -> receivedCounts[0] == 20_000, engine);
      retainedFrames.put(new long[0]);
      releaser.join();
      assertEquals(0, corruptedCount[0]);
      var retainedAtEnd = new ArrayDeque<Long>();
      PacketPort finalReceiver =
          open(
              engine,
              (_, datagram) -> {
                receivedCounts[1]++;
                long frame = datagram.retain();
                if (frame != Datagram.NOT_RETAINED) {
                  retainedAtEnd.add(frame);
                }
              });
      for (int i = 1; i <= OPTIONS.receiveFrames(); i++) {
        assertTrue(send(sender, 10, finalReceiver.localEndpoint()));
        int expectedCount = i;
        drive(() -> receivedCounts[1] == expectedCount, engine);
      }
      // All frames can be retained again, except for the eighth that the engine reserves.
      assertEquals(OPTIONS.receiveFrames() - OPTIONS.receiveFrames() / 8, retainedAtEnd.size());
      assertEquals(retainedAtEnd.size(), retainedAtEnd.stream().distinct().count());
      retainedAtEnd.forEach(engine::release);
    }
  }

  @Test
  void leavesNoDescriptorOpen() {
    openAndClose();
    Set<String> before = Descriptors.open();
    for (int i = 0; i < 5; i++) {
      openAndClose();
    }
    Descriptors.assertNoneOpenedSince(before);
  }

  private void openAndClose() {
    PacketEngine engine = engine(OPTIONS);
    PacketPort first = open(engine, (_, _) -> {});
    PacketPort second = open(engine, (_, _) -> {});
    assertTrue(send(first, 10, second.localEndpoint()));
    engine.doWork();
    first.close();
    first.close();
    engine.doWork();
    engine.await(1);
    engine.close();
    engine.close();
    engine.wakeup();
    assertEquals(0, engine.doWork());
  }

  @Test
  void allocatesNothingPerDatagram() {
    try (PacketEngine engine = engine(OPTIONS)) {
      var receivedBytes = new long[1];
      PacketPort receiver = open(engine, (_, datagram) -> receivedBytes[0] += datagram.length());
      PacketPort sender = open(engine, (_, _) -> {});
      // The limit is 5,000 bytes plus what the JDK itself allocates for system calls. Datagrams are
      // batched, so it allows one system call per eight datagrams.
      Allocations.assertAtMost(
          () -> 5_000 + 50_000 / 8 * Allocations.perSystemCall(Syscall.GETPID::call),
          () -> Allocations.of(() -> exchange(engine, sender, receiver, 50_000)));
      assertEquals(receiver.counters().receivedBytes(), receivedBytes[0]);
    }
  }

  @Test
  void allocatesNothingPerAwait() {
    try (PacketEngine engine = engine(OPTIONS)) {
      PacketPort _ = open(engine, (_, _) -> {});
      Runnable cycles =
          () -> {
            for (int i = 0; i < 2_000; i++) {
              int _ = engine.doWork();
              engine.await(1);
            }
          };
      // The limit is 2,000 bytes plus what the JDK itself allocates for system calls, of which it
      // allows four per cycle.
      Allocations.assertAtMost(
          () -> 2_000 + 4 * 2_000 * Allocations.perSystemCall(Syscall.GETPID::call),
          () -> Allocations.of(cycles));
    }
  }

  private static void exchange(
      PacketEngine engine, PacketPort sender, PacketPort receiver, int datagrams) {
    Endpoint to = receiver.localEndpoint();
    long targetCount = sender.counters().sent() + datagrams;
    long committed = sender.counters().sent();
    while (receiver.counters().received() < targetCount) {
      while (committed < targetCount && committed - receiver.counters().received() < 150) {
        long offset = sender.reserve(200);
        sender.sendSegment().set(INT, offset, (int) committed);
        // Every third datagram is shorter, which ends a GSO message.
        sender.commit(committed % 3 == 0 ? 199 : 200, to.high(), to.low(), to.port());
        committed++;
      }
      int _ = engine.doWork();
    }
  }
}
