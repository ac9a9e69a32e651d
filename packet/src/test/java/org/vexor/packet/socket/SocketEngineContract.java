package org.vexor.packet.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.process.EventFd;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PolledDevice;
import org.vexor.packet.PortOptions;
import org.vexor.testkit.Await;

/// The tests that every engine on kernel sockets must pass, in addition to those for all engines:
/// errors are counted by reason, kernel drops are counted even if no later datagram reports them,
/// and bursts arrive intact.
public abstract class SocketEngineContract {
  static final long TIMEOUT_NS = 10_000_000_000L;
  static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(256, 512);

  protected abstract PacketEngine engine(EngineOptions options);

  @Test
  void failedSendDoesNotAffectOtherDatagrams() {
    try (PacketEngine engine = engine(OPTIONS)) {
      var lengths = new ArrayDeque<Integer>();
      PacketPort receiver = open(engine, (_, datagram) -> lengths.add(datagram.length()));
      PacketPort sender = open(engine, (_, _) -> {});
      Endpoint validTarget = receiver.localEndpoint();
      // The wrong address family and port 0 count as SEND_UNREACHABLE. A broadcast without
      // SO_BROADCAST counts as SEND_REFUSED.
      Endpoint[] invalidTargets = {
        Endpoint.parse("[::1]:9"), validTarget.withPort(0), Endpoint.parse("255.255.255.255:9")
      };
      int sent = 0;
      for (int i = 0; i < 60; i++) {
        assertTrue(send(sender, 10 + i / 7, invalidTargets[i % 3]));
        assertTrue(send(sender, 10 + i / 7, validTarget));
        assertTrue(send(sender, 10 + i / 7, validTarget));
        sent += 2;
      }
      int expected = sent;
      drive(() -> lengths.size() == expected && sender.queued() == 0, engine);
      assertEquals(40, sender.counters().dropped(DropReason.SEND_UNREACHABLE));
      assertEquals(20, sender.counters().dropped(DropReason.SEND_REFUSED));
      assertEquals(sent, sender.counters().sent());
      for (int i = 0; i < 60; i++) {
        assertEquals(10 + i / 7, lengths.poll());
        assertEquals(10 + i / 7, lengths.poll());
      }
    }
  }

  @Test
  void burstsOfEqualSizeKeepOrderAndBoundaries() {
    try (PacketEngine engine = engine(OPTIONS)) {
      var receivedCount = new int[1];
      PacketPort receiver =
          open(
              engine,
              (_, datagram) -> {
                assertEquals(length(receivedCount[0]), datagram.length());
                int sequenceNumber = datagram.segment().get(INT, datagram.offset());
                assertEquals(receivedCount[0]++, sequenceNumber);
              });
      PacketPort sender = open(engine, (_, _) -> {});
      for (int i = 0; i < 3000; i++) {
        long offset = sender.reserve(length(i));
        assertTrue(offset >= 0);
        sender.sendSegment().set(INT, offset, i);
        Endpoint to = receiver.localEndpoint();
        sender.commit(length(i), to.high(), to.low(), to.port());
        int committed = i + 1;
        if (committed % 150 == 0) {
          drive(() -> receivedCount[0] == committed, engine);
        }
      }
      assertEquals(3000, receiver.counters().received());
    }
  }

  static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

  /// Returns the length of datagram `i`. The lengths form runs of 100 equal ones, each followed by
  /// a shorter one, to exercise GSO.
  private static int length(int i) {
    return i % 101 == 100 ? 40 : 1100 + i / 101 * 10;
  }

  @Test
  void countsTruncationAndReceiveBufferOverflow() {
    try (PacketEngine senderEngine = engine(OPTIONS);
        PacketEngine receiverEngine = engine(OPTIONS.withMaxPayloadBytes(1000))) {
      PacketPort sender = open(senderEngine, (_, _) -> {});
      PacketPort receiver =
          receiverEngine.open(
              PortOptions.bind(Endpoint.loopback(0)).withReceiveBufferBytes(20_000), (_, _) -> {});
      assertTrue(send(sender, 1001, receiver.localEndpoint()));
      assertTrue(send(sender, 1000, receiver.localEndpoint()));
      drive(() -> receiver.counters().received() == 1, senderEngine, receiverEngine);
      assertEquals(1, receiver.counters().dropped(DropReason.RECEIVE_TRUNCATED));
      for (int i = 0; i < 500; i++) {
        assertTrue(send(sender, 900, receiver.localEndpoint()));
      }
      drive(() -> sender.queued() == 0, senderEngine);
      // Keep sending until the overflow is counted. A datagram that is queued after the drops
      // carries the kernel's drop count.
      drive(
          () -> {
            if (sender.queued() == 0) {
              assertTrue(send(sender, 900, receiver.localEndpoint()));
            }
            return receiver.counters().dropped(DropReason.RECEIVE_BUFFER_FULL) > 0;
          },
          senderEngine,
          receiverEngine);
      drive(
          () ->
              sender.counters().sent()
                  == receiver.counters().received()
                      + receiver.counters().dropped(DropReason.RECEIVE_TRUNCATED)
                      + receiver.counters().dropped(DropReason.RECEIVE_BUFFER_FULL),
          senderEngine,
          receiverEngine);
    }
  }

  @Test
  void countsKernelDropsWithoutLaterDatagram() {
    try (PacketEngine senderEngine = engine(OPTIONS);
        PacketEngine receiverEngine = engine(OPTIONS)) {
      PacketPort sender = open(senderEngine, (_, _) -> {});
      PortOptions smallBufferOptions =
          PortOptions.bind(Endpoint.loopback(0)).withReceiveBufferBytes(20_000);
      // Both receive buffers overflow. One port must count its drops while it stays open, and the
      // other when it is closed.
      PacketPort keptPort = receiverEngine.open(smallBufferOptions, (_, _) -> {});
      PacketPort closingPort = receiverEngine.open(smallBufferOptions, (_, _) -> {});
      for (int i = 0; i < 200; i++) {
        assertTrue(send(sender, 900, keptPort.localEndpoint()));
        assertTrue(send(sender, 900, closingPort.localEndpoint()));
      }
      drive(() -> sender.queued() == 0, senderEngine);
      int _ = receiverEngine.doWork();
      closingPort.close();
      assertEquals(
          200,
          closingPort.counters().received()
              + closingPort.counters().dropped(DropReason.RECEIVE_BUFFER_FULL));
      drive(
          () ->
              keptPort.counters().received()
                      + keptPort.counters().dropped(DropReason.RECEIVE_BUFFER_FULL)
                  == 200,
          receiverEngine);
    }
  }

  @Test
  void receivesBurstLargerThanFramePoolWhileFramesAreRetained() {
    try (PacketEngine engine = engine(EngineOptions.DEFAULT.withFrames(16, 512))) {
      var retainedFrames = new ArrayDeque<Long>();
      PacketPort receiver =
          open(
              engine,
              (_, datagram) -> {
                long frame = datagram.retain();
                if (frame != Datagram.NOT_RETAINED) {
                  retainedFrames.add(frame);
                }
              });
      PacketPort sender = open(engine, (_, _) -> {});
      for (int i = 0; i < 300; i++) {
        assertTrue(send(sender, 40, receiver.localEndpoint()));
      }
      drive(() -> receiver.counters().received() == 300, engine);
      // An eighth of the 16 frames is reserved and cannot be retained.
      assertEquals(14, retainedFrames.size());
      retainedFrames.forEach(engine::release);
    }
  }

  @Test
  void stopsDeliveringAfterHandlerClosesPort() {
    try (PacketEngine engine = engine(OPTIONS)) {
      PacketPort receiver = open(engine, (port, _) -> port.close());
      PacketPort sender = open(engine, (_, _) -> {});
      for (int i = 0; i < 3; i++) {
        assertTrue(send(sender, 40, receiver.localEndpoint()));
      }
      assertEquals(3, sender.flush());
      drive(() -> !receiver.isOpen(), engine);
      assertEquals(1, receiver.counters().received());
      assertTrue(receiver.counters().dropped(DropReason.RECEIVE_PORT_CLOSED) <= 2);
    }
  }

  @Test
  void handlerExceptionDoesNotLoseOtherDatagrams() {
    try (PacketEngine engine = engine(OPTIONS)) {
      var receivedCount = new int[1];
      PacketPort receiver =
          open(
              engine,
              (_, _) -> {
                if (receivedCount[0]++ % 10 == 0) {
                  throw new IllegalStateException("handler failure");
                }
              });
      PacketPort sender = open(engine, (_, _) -> {});
      for (int i = 0; i < 100; i++) {
        assertTrue(send(sender, 40, receiver.localEndpoint()));
      }
      assertEquals(100, sender.flush());
      for (int i = 0; i < 10; i++) {
        int expectedCount = 10 * i + 1;
        assertThrows(
            IllegalStateException.class,
            () -> drive(() -> receivedCount[0] > expectedCount, engine));
      }
      drive(() -> receivedCount[0] == 100, engine);
      assertEquals(100, receiver.counters().received());
    }
  }

  @Test
  void companionEndsAwaitAndIsPolledUntilRemoved() {
    try (PacketEngine engine = engine(OPTIONS);
        var signal = new EventFd()) {
      var handledSignalCount = new int[1];
      var device =
          new PolledDevice() {
            @Override
            public FileDescriptor file() {
              return signal.file();
            }

            @Override
            public int doWork() {
              int work = signal.drain() ? 1 : 0;
              handledSignalCount[0] += work;
              return work;
            }
          };
      PacketPort port = open(engine, (_, _) -> {});
      assertTrue(engine.addDevice(device));
      for (int i = 1; i <= 3; i++) {
        signal.signal();
        engine.await(TIMEOUT_NS);
        int expectedCount = i;
        drive(() -> handledSignalCount[0] == expectedCount, engine);
      }
      engine.removeDevice(device);
      signal.signal();
      engine.await(1);
      assertTrue(send(port, 40, port.localEndpoint()));
      drive(() -> port.counters().received() == 1, engine);
      assertEquals(3, handledSignalCount[0]);
    }
  }

  static PacketPort open(PacketEngine engine, DatagramHandler handler) {
    return engine.open(PortOptions.bind(Endpoint.loopback(0)), handler);
  }

  static boolean send(PacketPort port, int length, Endpoint to) {
    return port.send(MemorySegment.ofArray(new byte[length]), 0, length, to);
  }

  /// Sleeps in the engine between polls, for so long that one missed wakeup fails the test.
  static void sleepUntil(
      PacketEngine engine, Supplier<String> description, Await.Condition condition) {
    Await.drive(
        description,
        condition,
        () -> {
          if (engine.doWork() == 0) {
            engine.await(Await.LONG_SLEEP_NS);
          }
        });
  }

  /// Polls the engines until the condition holds, and fails after a timeout.
  static void drive(BooleanSupplier condition, PacketEngine... engines) {
    Await.drive(
        () -> "drops " + Stream.of(engines).map(each -> each.counters().drops()).toList(),
        condition::getAsBoolean,
        () -> {
          for (PacketEngine engine : engines) {
            int _ = engine.doWork();
          }
        });
  }
}
