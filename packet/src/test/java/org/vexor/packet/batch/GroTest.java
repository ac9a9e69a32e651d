package org.vexor.packet.batch;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.testkit.Await;

/// Tests ports with UDP_GRO. The sending engine sends consecutive datagrams of equal length with
/// GSO, and on loopback they arrive as one buffer.
final class GroTest {
  /// The number of receive buffers of the engine under test, and the size of its send queues.
  private static final int FRAMES = 16;

  private static final int MAX_PAYLOAD_BYTES = 1_000;
  private static final PortOptions LOOPBACK = PortOptions.bind(Endpoint.loopback(0));

  private final PacketEngine senderEngine = new BatchEngine(EngineOptions.DEFAULT);
  private final PacketEngine engine =
      new BatchEngine(new EngineOptions(MAX_PAYLOAD_BYTES, FRAMES, FRAMES));
  private final PacketPort sender = senderEngine.open(LOOPBACK, (_, _) -> {});

  @AfterEach
  void closeEngines() {
    senderEngine.close();
    engine.close();
  }

  @Test
  void deliversEachDatagramOfCoalescedBuffersInOrder() {
    List<String> received = new ArrayList<>();
    PacketPort port = openWithGro((_, datagram) -> received.add(describe(datagram)));
    List<String> expected = new ArrayList<>();
    int[] lengths = {700, 700, 700, 90, 0, 1_000, 1_000, 0, 0, 1, 1, 999};
    for (int i = 0; i < 10 * lengths.length; i++) {
      int length = lengths[i % lengths.length];
      queueDatagram(port, length, i);
      expected.add(length == 0 ? "empty" : length + " bytes of " + i);
    }
    runUntil(() -> received.size() == expected.size());
    assertEquals(expected, received);
  }

  @Test
  void countsEachOversizedDatagram() {
    PacketPort port = openWithGro((_, _) -> {});
    for (int i = 0; i < 5; i++) {
      queueDatagram(port, MAX_PAYLOAD_BYTES + 1, i);
    }
    queueDatagram(port, MAX_PAYLOAD_BYTES, 5);
    runUntil(() -> port.counters().received() == 1);
    assertEquals(5, port.counters().dropped(DropReason.RECEIVE_TRUNCATED));
  }

  @Test
  void retainedDatagramsAreNotOverwrittenWithOrWithoutGro() {
    record Retained(MemorySegment bytes, byte firstByte) {}
    List<Retained> retained = new ArrayList<>();
    DatagramHandler retaining =
        (_, datagram) -> {
          MemorySegment bytes = datagram.segment().asSlice(datagram.offset(), datagram.length());
          if (datagram.retain() != Datagram.NOT_RETAINED) {
            retained.add(new Retained(bytes, bytes.get(JAVA_BYTE, 0)));
          }
        };
    PacketPort groPort = openWithGro(retaining);
    PacketPort plainPort = engine.open(LOOPBACK, retaining);
    for (int i = 0; i < 100; i++) {
      queueDatagram(i / 5 % 2 == 0 ? groPort : plainPort, 500, i);
    }
    runUntil(() -> engine.counters().received() == 100);
    assertTrue(retained.size() > FRAMES / 2, "retained only " + retained.size());
    // All bytes of a datagram are equal, so its last byte must still equal the recorded first byte.
    retained.forEach(each -> assertEquals(each.firstByte(), each.bytes().get(JAVA_BYTE, 499)));
  }

  @Test
  void resumesWithinABufferAfterTheHandlerThrows() {
    List<Integer> received = new ArrayList<>();
    PacketPort port =
        openWithGro(
            (_, datagram) -> {
              received.add((int) datagram.segment().get(JAVA_BYTE, datagram.offset()));
              if (received.size() == 2) {
                throw new IllegalStateException("handler failure");
              }
            });
    for (int i = 0; i < 4; i++) {
      queueDatagram(port, 500, i);
    }
    assertThrows(IllegalStateException.class, () -> runUntil(() -> received.size() == 4));
    runUntil(() -> received.size() == 4);
    assertEquals(List.of(0, 1, 2, 3), received);
  }

  @Test
  void countsTheRestOfABufferAsDroppedWhenTheHandlerClosesThePort() {
    PacketPort port = openWithGro((receivingPort, _) -> receivingPort.close());
    for (int i = 0; i < 10; i++) {
      queueDatagram(port, 500, i);
    }
    runUntil(() -> port.counters().received() == 1);
    assertEquals(9, port.counters().dropped(DropReason.RECEIVE_PORT_CLOSED));
  }

  @Test
  void cannotEnableGroForPortOfAnotherEngine() {
    assertFalse(engine.enableGro(sender));
  }

  private PacketPort openWithGro(DatagramHandler handler) {
    PacketPort port = engine.open(LOOPBACK, handler);
    assertTrue(engine.enableGro(port));
    return port;
  }

  /// Queues a datagram whose bytes all equal `value`.
  private void queueDatagram(PacketPort receiver, int length, int value) {
    MemorySegment payload = MemorySegment.ofArray(new byte[length]).fill((byte) value);
    assertTrue(sender.send(payload, 0, length, receiver.localEndpoint()));
  }

  private static String describe(Datagram datagram) {
    if (datagram.length() == 0) {
      return "empty";
    }
    byte first = datagram.segment().get(JAVA_BYTE, datagram.offset());
    assertEquals(
        first, datagram.segment().get(JAVA_BYTE, datagram.offset() + datagram.length() - 1));
    return datagram.length() + " bytes of " + first;
  }

  private void runUntil(BooleanSupplier done) {
    Await.drive(
        () -> "drops " + engine.counters().drops(),
        done::getAsBoolean,
        () -> {
          int _ = senderEngine.doWork() + engine.doWork();
        });
  }
}
