package org.vexor.masque.tunnel;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.packet.Backend;
import org.vexor.packet.Datagram;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.quic.EndpointOptions;
import org.vexor.testkit.Await;

/// Tests [TunnelEngine], a packet engine that sends through one CONNECT-UDP tunnel per destination.
final class TunnelEngineTest {
  private static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(64, 32);

  private final TunnelLab lab = new TunnelLab();
  private final PacketEngine targetEngine = new ChannelEngine(OPTIONS);
  private final List<byte[]> received = new ArrayList<>();
  private final List<Endpoint> sources = new ArrayList<>();
  private MasqueProxy proxy;
  private MasqueClient client;
  private TunnelEngine tunnelEngine;

  @BeforeEach
  void start() {
    proxy = lab.proxy(ProxyOptions.quic(100).withPathMtu(1_452, false));
    client =
        lab.client(
            proxy, lab.masqueLab().transport, EndpointOptions.DEFAULT.withPathMtu(1_452, false));
    tunnelEngine = new TunnelEngine(client, OPTIONS, TunnelOptions.DEFAULT);
  }

  @AfterEach
  void stop() {
    tunnelEngine.close();
    targetEngine.close();
    lab.close();
  }

  private void pollUntil(BooleanSupplier condition) {
    Await.drive(
        () ->
            "received %d, tunnel engine drops %s, target engine drops %s, %s"
                .formatted(
                    received.size(),
                    tunnelEngine.counters().drops(),
                    targetEngine.counters().drops(),
                    client.status()),
        condition::getAsBoolean,
        () -> {
          int _ = tunnelEngine.doWork() + targetEngine.doWork();
        });
  }

  private PacketPort openEchoPort() {
    return targetEngine.open(
        PortOptions.bind(Endpoint.loopback(0)),
        (port, datagram) ->
            assertTrue(
                port.send(
                    datagram.segment(), datagram.offset(), datagram.length(), datagram.source())));
  }

  /// Opens a port on the tunnel engine that records the datagrams it receives.
  private PacketPort port() {
    return tunnelEngine.open(
        PortOptions.bind(Endpoint.loopback(0).anyLocal()), this::recordDatagram);
  }

  private void recordDatagram(PacketPort port, Datagram datagram) {
    received.add(
        datagram
            .segment()
            .asSlice(datagram.offset(), datagram.length())
            .toArray(ValueLayout.JAVA_BYTE));
    sources.add(datagram.source());
  }

  private static boolean send(PacketPort port, byte[] payload, Endpoint destination) {
    return port.send(MemorySegment.ofArray(payload), 0, payload.length, destination);
  }

  private void assertEchoes(PacketPort port, Endpoint destination, int length) {
    int previousCount = received.size();
    assertTrue(send(port, RecordedTunnel.bytes(length), destination));
    pollUntil(() -> received.size() > previousCount);
    assertArrayEquals(RecordedTunnel.bytes(length), received.getLast());
    assertEquals(destination, sources.getLast());
  }

  @Test
  void datagramsGoToTheirDestinationsAndBack() {
    PacketPort port = port();
    List<Endpoint> targets =
        List.of(
            openEchoPort().localEndpoint(),
            openEchoPort().localEndpoint(),
            openEchoPort().localEndpoint());
    for (int length : new int[] {1, 0, 64, 1_200, 1_400}) {
      for (Endpoint target : targets) {
        assertEchoes(port, target, length);
      }
    }
    assertEquals(3, tunnelEngine.tunnels());
    assertEquals(15, port.counters().sent());
    assertEquals(15, port.counters().received());
    assertEquals(0, tunnelEngine.counters().totalDropped());
    assertEquals(Backend.TUNNEL, tunnelEngine.report().backend());
    assertTrue(
        tunnelEngine.report().mode().contains("ready over HTTP/3"), tunnelEngine.report().mode());
    assertEquals(ClientStatus.Phase.READY, client.status().phase());
  }

  @Test
  void queuesDatagramsUntilTheirTunnelOpens() {
    PacketPort port = port();
    Endpoint target = openEchoPort().localEndpoint();
    for (int i = 0; i < 20; i++) {
      assertTrue(send(port, new byte[] {(byte) i}, target));
    }
    pollUntil(() -> received.size() == 20);
    for (int i = 0; i < 20; i++) {
      assertArrayEquals(new byte[] {(byte) i}, received.get(i));
    }
  }

  @Test
  void countsOversizedDatagrams() {
    PacketPort port = port();
    Endpoint target = openEchoPort().localEndpoint();
    assertEchoes(port, target, 10);
    // QUIC and the HTTP Datagram header add 36 bytes of overhead to each packet.
    int maxPayload = 1_452 - 36;
    assertEchoes(port, target, maxPayload);
    assertTrue(send(port, new byte[maxPayload + 1], target));
    tunnelEngine.doWork();
    assertEquals(1, port.counters().dropped(DropReason.SEND_TOO_LARGE));
    assertEquals(PacketPort.TOO_LARGE, port.reserve(port.maxPayloadBytes() + 1));
  }

  @Test
  void unusedTunnelsAreClosedAndOpenedAgainWhenNeeded() {
    // Connect first, because the idle timeout also closes a tunnel that waits for the handshake.
    pollUntil(() -> client.status().phase() == ClientStatus.Phase.READY);
    tunnelEngine.close();
    tunnelEngine =
        new TunnelEngine(client, OPTIONS, new TunnelOptions(1_024, Duration.ofMillis(100)));
    PacketPort port = port();
    Endpoint target = openEchoPort().localEndpoint();
    assertEchoes(port, target, 10);
    pollUntil(() -> tunnelEngine.tunnels() == 0);
    pollUntil(() -> proxy.admission().quotas().tunnels() == 0);
    assertEchoes(port, target, 20);
  }

  @Test
  void dropsDatagramsBeyondTheTunnelLimit() {
    tunnelEngine.close();
    tunnelEngine =
        new TunnelEngine(client, OPTIONS, new TunnelOptions(1, TunnelOptions.DEFAULT.idle()));
    PacketPort port = port();
    assertEchoes(port, openEchoPort().localEndpoint(), 10);
    assertTrue(send(port, new byte[1], openEchoPort().localEndpoint()));
    tunnelEngine.doWork();
    assertEquals(1, port.counters().dropped(DropReason.SEND_REFUSED));
  }

  @Test
  void closingAPortClosesItsTunnels() {
    PacketPort port = port();
    assertEchoes(port, openEchoPort().localEndpoint(), 10);
    Endpoint local = port.localEndpoint();
    assertThrows(
        PortException.class,
        () -> tunnelEngine.open(PortOptions.bind(local), this::recordDatagram));
    port.close();
    port.close();
    assertFalse(port.isOpen());
    assertEquals(0, tunnelEngine.tunnels());
    assertEquals(PacketPort.CLOSED, port.reserve(1));
    pollUntil(() -> proxy.admission().quotas().tunnels() == 0);
    assertEquals(
        local, tunnelEngine.open(PortOptions.bind(local), this::recordDatagram).localEndpoint());
  }

  @Test
  void retainedFramesAreNotOverwritten() {
    // Each entry holds a retained frame's handle, offset and length.
    var frames = new ArrayList<long[]>();
    var segments = new ArrayList<MemorySegment>();
    PacketPort port =
        tunnelEngine.open(
            PortOptions.bind(Endpoint.loopback(0).anyLocal()),
            (receivingPort, datagram) -> {
              if (frames.size() < 4) {
                long frame = datagram.retain();
                assertNotEquals(Datagram.NOT_RETAINED, frame);
                frames.add(new long[] {frame, datagram.offset(), datagram.length()});
                segments.add(datagram.segment());
              }
              recordDatagram(receivingPort, datagram);
            });
    Endpoint target = openEchoPort().localEndpoint();
    for (int i = 0; i < 3 * OPTIONS.receiveFrames(); i++) {
      assertEchoes(port, target, 100 + i);
    }
    for (int i = 0; i < frames.size(); i++) {
      long[] frame = frames.get(i);
      assertArrayEquals(
          RecordedTunnel.bytes(100 + i),
          segments.get(i).asSlice(frame[1], frame[2]).toArray(ValueLayout.JAVA_BYTE));
      tunnelEngine.release(frame[0]);
    }
  }

  @Test
  void awaitReturnsOnArrivalAndOnWakeup() throws InterruptedException {
    PacketPort port = port();
    PacketPort target = openEchoPort();
    assertEchoes(port, target.localEndpoint(), 10);
    assertTrue(send(port, new byte[5], target.localEndpoint()));
    tunnelEngine.doWork();
    Await.drive(
        () -> "two datagrams",
        () -> received.size() >= 2,
        () -> {
          targetEngine.doWork();
          tunnelEngine.await(1_000_000);
          tunnelEngine.doWork();
        });
    Thread waiter =
        Thread.ofPlatform().daemon().start(() -> tunnelEngine.await(Await.LONG_SLEEP_NS));
    tunnelEngine.wakeup();
    Await.until("await to return on wakeup", () -> !waiter.isAlive());
  }
}
