package org.vexor.packet.connected;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.vexor.linux.Errno;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SendBatch;
import org.vexor.linux.socket.UdpSocket;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.testkit.Await;

@EnabledOnOs(OS.LINUX)
final class ConnectedSocketsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final RecordingHandler handler = new RecordingHandler();
  private ConnectedEngine engine;
  private DatagramChannel peer;
  private Endpoint peerAddress;

  private static final class RecordingHandler implements PeerHandler {
    private final List<byte[]> payloads = new ArrayList<>();

    /// The errno of each reported failure.
    private final List<Integer> failures = new ArrayList<>();

    private int batchEndCalls;

    @Override
    public void received(ConnectedSocket socket, ByteBuffer payload) {
      byte[] bytes = new byte[payload.remaining()];
      payload.get(bytes);
      payloads.add(bytes);
    }

    @Override
    public void batchEnd(ConnectedSocket socket) {
      batchEndCalls++;
    }

    @Override
    public void failed(ConnectedSocket socket, int errno) {
      failures.add(errno);
      socket.close();
    }
  }

  @BeforeEach
  void open() throws Exception {
    engine = new ConnectedEngine(new BatchEngine(EngineOptions.DEFAULT.withFrames(64, 64)));
    peer = DatagramChannel.open();
    peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    peerAddress = Endpoint.of((InetSocketAddress) peer.getLocalAddress());
  }

  @AfterEach
  void close() throws Exception {
    peer.close();
    engine.close();
  }

  private void workUntil(BooleanSupplier condition) {
    Await.drive(
        () -> "a condition",
        condition::getAsBoolean,
        () -> {
          if (engine.doWork() == 0) {
            engine.await(1_000_000);
          }
        });
  }

  private byte[] receiveAtPeer() throws Exception {
    ByteBuffer buffer = ByteBuffer.allocate(65_536);
    InetSocketAddress from = (InetSocketAddress) peer.receive(buffer);
    lastSender = from;
    byte[] bytes = new byte[buffer.flip().remaining()];
    buffer.get(bytes);
    return bytes;
  }

  /// The source address of the datagram that [#receiveAtPeer] returned last.
  private InetSocketAddress lastSender = new InetSocketAddress(0);

  @Test
  void datagramsFromEmptyToMaxLengthRoundTrip() throws Exception {
    ConnectedSocket socket = engine.sockets().open(peerAddress, handler);
    for (int length : new int[] {0, 1, 64, 1200, 1472, 9000, 65_507}) {
      handler.payloads.clear();
      byte[] bytes = new byte[length];
      Arrays.fill(bytes, (byte) length);
      assertTrue(socket.send(ByteBuffer.wrap(bytes)));
      int _ = engine.doWork();
      assertArrayEquals(bytes, receiveAtPeer());
      assertEquals(socket.local().toSocketAddress(), lastSender);
      peer.send(ByteBuffer.wrap(bytes), lastSender);
      workUntil(() -> !handler.payloads.isEmpty());
      assertArrayEquals(bytes, handler.payloads.getFirst());
    }
    assertEquals(7, socket.sent());
    assertEquals(7, socket.received());
    assertEquals(0, engine.sockets().counters().totalDropped());
  }

  @Test
  void preservesOrderPerSocket() throws Exception {
    var sockets = new ArrayList<ConnectedSocket>();
    for (int i = 0; i < 3; i++) {
      sockets.add(engine.sockets().open(peerAddress, handler));
    }
    for (int round = 0; round < 10; round++) {
      for (ConnectedSocket socket : sockets) {
        ByteBuffer bytes = ByteBuffer.allocate(100 + round / 4);
        bytes.putInt(0, round);
        assertTrue(socket.send(bytes));
      }
    }
    assertEquals(30, engine.sockets().flush());
    var countBySender = new HashMap<InetSocketAddress, Integer>();
    for (int i = 0; i < 30; i++) {
      int round = ByteBuffer.wrap(receiveAtPeer()).getInt();
      assertEquals(countBySender.merge(lastSender, 1, Integer::sum) - 1, round);
    }
    assertEquals(3, countBySender.size());
  }

  /// The kernel delivers a peer's GSO message as one coalesced (GRO) message, which must be split
  /// into its datagrams again.
  @Test
  void splitsGroMessages() {
    try (UdpSocket gsoPeer = UdpSocket.open(AddressFamily.INET);
        Arena arena = Arena.ofConfined()) {
      gsoPeer.bind(peerAddress.high(), peerAddress.low(), 0);
      ConnectedSocket socket =
          engine.sockets().open(peerAddress.withPort(gsoPeer.localPort()), handler);
      gsoPeer.connect(socket.local().high(), socket.local().low(), socket.local().port());
      // Send ten segments of 1200 bytes and one of 7 bytes. Each starts with its index.
      var gsoBatch = new SendBatch(arena, 1, AddressFamily.INET);
      MemorySegment bytes = arena.allocate(10 * 1200 + 7);
      for (int i = 0; i <= 10; i++) {
        bytes.set(ValueLayout.JAVA_BYTE, i * 1200L, (byte) i);
      }
      gsoBatch.setConnected(0, bytes, 0, 10 * 1200 + 7);
      gsoBatch.segment(0, 1200);
      assertEquals(1, gsoBatch.send(gsoPeer.number(), 0, 1));
      workUntil(() -> handler.payloads.size() == 11);
      for (int i = 0; i <= 10; i++) {
        assertEquals(i == 10 ? 7 : 1200, handler.payloads.get(i).length);
        assertEquals(i, handler.payloads.get(i)[0]);
      }
      assertEquals(11, socket.received());
      assertEquals(10 * 1200 + 7, socket.receivedBytes());
    }
  }

  @Test
  void drainsSocketInOneCycle() throws Exception {
    ConnectedSocket socket = engine.sockets().open(peerAddress, handler);
    for (int i = 0; i < 300; i++) {
      peer.send(ByteBuffer.allocate(100), socket.local().toSocketAddress());
    }
    assertEquals(300, engine.sockets().receive());
    assertEquals(1, handler.batchEndCalls);
  }

  @Test
  void limitsDatagramsPerSocketAndCycle() throws Exception {
    ConnectedSocket socket = engine.sockets().open(peerAddress, handler);
    for (int i = 0; i < 700; i++) {
      peer.send(ByteBuffer.allocate(100), socket.local().toSocketAddress());
    }
    int receivedInFirstCycle = engine.sockets().receive();
    assertTrue(
        receivedInFirstCycle < 700,
        () -> "datagrams received in one cycle: " + receivedInFirstCycle);
    assertEquals(700 - receivedInFirstCycle, engine.sockets().receive());
  }

  @Test
  void reportsPortUnreachable() throws Exception {
    ConnectedSocket socket = engine.sockets().open(peerAddress, handler);
    peer.close();
    assertTrue(socket.send(ByteBuffer.allocate(1)));
    workUntil(() -> !handler.failures.isEmpty());
    assertEquals(List.of(Errno.ECONNREFUSED), handler.failures);
    // The handler has closed the socket, so the number of open sockets is 0.
    assertEquals(0, engine.sockets().open());
    assertFalse(socket.send(ByteBuffer.allocate(1)), "send must fail on a closed socket");
  }

  @Test
  void dropsAndCountsOversizedDatagrams() {
    ConnectedSocket socket = engine.sockets().open(peerAddress, handler);
    // The kernel rejects the first datagram, which exceeds the UDP maximum by one byte. The second
    // exceeds 64 KiB, so `send` itself rejects it.
    assertTrue(socket.send(ByteBuffer.allocate(65_508)));
    int _ = engine.doWork();
    assertFalse(socket.send(ByteBuffer.allocate(70_000)));
    assertEquals(2, engine.sockets().counters().dropped(DropReason.SEND_TOO_LARGE));
    assertEquals(List.of(), handler.failures);
  }

  @Test
  void ignoresOtherSenders() throws Exception {
    ConnectedSocket socket = engine.sockets().open(peerAddress, handler);
    try (DatagramChannel otherSender = DatagramChannel.open()) {
      otherSender.send(ByteBuffer.allocate(3), socket.local().toSocketAddress());
      peer.send(ByteBuffer.allocate(5), socket.local().toSocketAddress());
      workUntil(() -> !handler.payloads.isEmpty());
      assertEquals(5, handler.payloads.getFirst().length);
      assertEquals(1, handler.batchEndCalls);
    }
  }

  @Test
  void closeCountsStagedDatagramsAsDropped() {
    ConnectedSocket socket = engine.sockets().open(peerAddress, handler);
    assertTrue(socket.send(ByteBuffer.allocate(5)));
    socket.close();
    socket.close();
    assertEquals(0, engine.sockets().flush());
    assertEquals(1, engine.sockets().counters().dropped(DropReason.PORT_CLOSED));
  }

  @Test
  void flushesTheOtherSocketsWhenAFailureHandlerSendsAndCloses() throws Exception {
    var sendAndClose =
        new PeerHandler() {
          @Override
          public void received(ConnectedSocket socket, ByteBuffer payload) {}

          @Override
          public void failed(ConnectedSocket socket, int errno) {
            assertTrue(socket.send(ByteBuffer.allocate(1)));
            socket.close();
          }
        };
    ConnectedSocket healthy = engine.sockets().open(peerAddress, handler);
    ConnectedSocket failing;
    try (DatagramChannel closedPeer = DatagramChannel.open()) {
      closedPeer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      failing =
          engine
              .sockets()
              .open(Endpoint.of((InetSocketAddress) closedPeer.getLocalAddress()), sendAndClose);
    }
    // The ICMP error for one datagram is reported when the next one is flushed.
    for (int round = 1; round <= 10_000 && failing.send(ByteBuffer.allocate(1)); round++) {
      assertTrue(healthy.send(ByteBuffer.allocate(1)));
      int _ = engine.sockets().flush();
      assertEquals(round, healthy.sent());
    }
    assertTrue(failing.isClosed());
  }

  /// The handler sends 2,000 datagrams, which is more than the send buffer holds, and flushes.
  @Test
  void aFailureHandlerMaySendAndFlush() throws Exception {
    ConnectedSockets sockets = engine.sockets();
    ConnectedSocket healthy = sockets.open(peerAddress, handler);
    var accepted = new AtomicInteger();
    PeerHandler resending =
        new PeerHandler() {
          @Override
          public void received(ConnectedSocket socket, ByteBuffer payload) {}

          @Override
          public void failed(ConnectedSocket socket, int errno) {
            for (int i = 0; i < 2_000; i++) {
              accepted.addAndGet(healthy.send(ByteBuffer.wrap(new byte[] {9})) ? 1 : 0);
            }
            assertEquals(0, sockets.flush());
          }
        };
    DatagramChannel restarted = DatagramChannel.open();
    restarted.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    var address = (InetSocketAddress) restarted.getLocalAddress();
    ConnectedSocket failing = sockets.open(Endpoint.of(address), resending);
    restarted.close();
    // The closed port answers with ICMP, which fails the next send.
    assertTrue(failing.send(ByteBuffer.allocate(1)));
    assertEquals(1, sockets.flush());

    try (var reopened = new DatagramSocket(address)) {
      reopened.setSoTimeout((int) TIMEOUT.toMillis());
      assertTrue(failing.send(ByteBuffer.wrap(new byte[] {1, 2, 3})));
      int sent = sockets.flush();
      var packet = new DatagramPacket(new byte[16], 16);
      reopened.receive(packet);
      assertArrayEquals(new byte[] {1, 2, 3}, Arrays.copyOf(packet.getData(), packet.getLength()));
      assertTrue(accepted.get() > 0);
      assertEquals(1 + accepted.get(), sent);
      assertEquals(2_000 - accepted.get(), sockets.counters().dropped(DropReason.SEND_REFUSED));
    }
  }
}
