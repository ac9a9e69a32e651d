package org.vexor.node.cli.shreds;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Datagram;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;

final class PacedSenderTest {
  private static final List<byte[]> DATAGRAMS =
      IntStream.range(0, 300).mapToObj(i -> new byte[] {(byte) i, (byte) (i >> 8), 5}).toList();

  /// The simulated clock, which advances only when the sender sleeps.
  private long nowNs;

  private final MemoryNetwork network = new MemoryNetwork(1, () -> nowNs);

  /// An engine with 64 receive buffers and only 16 send buffers, so that its send queue fills up.
  private final PacketEngine senderEngine =
      network.engine(EngineOptions.DEFAULT.withMaxPayloadBytes(1472).withFrames(64, 16));

  private final PacketEngine receiverEngine = network.engine(EngineOptions.DEFAULT);
  private final List<byte[]> received = new ArrayList<>();
  private final PacketPort senderPort =
      senderEngine.open(PortOptions.bind(Endpoint.loopback(0)), (port, datagram) -> {});
  private final PacketPort receiverPort =
      receiverEngine.open(
          PortOptions.bind(Endpoint.loopback(0)), (port, datagram) -> received.add(copy(datagram)));

  private static byte[] copy(Datagram datagram) {
    return datagram
        .segment()
        .asSlice(datagram.offset(), datagram.length())
        .toArray(ValueLayout.JAVA_BYTE);
  }

  @AfterEach
  void close() {
    senderEngine.close();
    receiverEngine.close();
  }

  private int send(List<byte[]> datagrams, int datagramsPerSecond) {
    var sender =
        new PacedSender(
            senderEngine,
            senderPort,
            () -> nowNs,
            ns -> {
              nowNs += ns;
              receiverEngine.doWork();
            });
    int sent = sender.send(datagrams, receiverPort.localEndpoint(), datagramsPerSecond);
    while (receiverEngine.doWork() > 0) {}
    return sent;
  }

  @Test
  void sendsAllInOrderThroughASmallQueue() {
    assertEquals(DATAGRAMS.size(), send(DATAGRAMS, 0));
    assertEquals(DATAGRAMS.size(), received.size());
    for (int i = 0; i < received.size(); i++) {
      assertArrayEquals(DATAGRAMS.get(i), received.get(i));
    }
  }

  @Test
  void sendsAtTheRequestedRate() {
    assertEquals(DATAGRAMS.size(), send(DATAGRAMS, 1000));
    assertEquals(DATAGRAMS.size(), received.size());
    double seconds = nowNs / 1e9;
    assertTrue(
        seconds > 0.29 && seconds < 0.32, "300 datagrams at 1000/s must take 0.3 s: " + seconds);
  }

  @Test
  void anOversizedDatagramIsCountedAndSkipped() {
    List<byte[]> withOversized = new ArrayList<>(DATAGRAMS);
    withOversized.set(7, new byte[2000]);
    assertEquals(DATAGRAMS.size(), send(withOversized, 0));
    assertEquals(DATAGRAMS.size() - 1, received.size());
    assertEquals(1, senderPort.counters().dropped(DropReason.SEND_TOO_LARGE));
  }

  @Test
  void sendsNothingOnAClosedPort() {
    senderPort.close();
    assertEquals(0, send(DATAGRAMS, 0));
  }
}
