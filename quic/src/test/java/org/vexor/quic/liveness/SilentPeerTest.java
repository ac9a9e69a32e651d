package org.vexor.quic.liveness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests dead peer detection: probe intervals, timeouts and ICMP port unreachable errors.
final class SilentPeerTest {
  private static final SilenceTimes TIMES =
      new SilenceTimes(Duration.ofMillis(600), Duration.ofSeconds(5), Duration.ofSeconds(10));
  private static final byte[] ID = {1, 2, 3, 4, 5, 6, 7, 8, 9};

  /// The event loop that `DeadPeerDetector.add` requires. The tests do not depend on the polling
  /// that is scheduled there; they advance a simulated clock and call `poll` themselves.
  private final EventLoop loop = new DefaultEventLoop();

  private final FakeConnection connection = new FakeConnection();
  private long nowNs;
  private final DeadPeerDetector watch = new DeadPeerDetector(() -> nowNs);
  private final SilentPeer peer = watch.add(loop, connection, TIMES);

  /// A connection that counts the probes sent on it, and records why it was closed.
  private static final class FakeConnection implements SilentPeer.Connection {
    private InetSocketAddress address =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_000);
    private byte[] id = ID;

    /// Whether `peerId` returns the ID. If not, the peer can be matched only with `isPeerId`.
    private boolean exposesId = true;

    private int probes;

    /// The reason for which the connection was closed, or empty while it is open.
    private Optional<String> closeReason = Optional.empty();

    @Override
    public InetSocketAddress address() {
      return address;
    }

    @Override
    public boolean isPeerId(byte[] candidateId) {
      return Arrays.equals(id, candidateId);
    }

    @Override
    public Optional<QuicConnectionAddress> peerId() {
      return exposesId ? Optional.of(new QuicConnectionAddress(id)) : Optional.empty();
    }

    @Override
    public void ask() {
      probes++;
    }

    @Override
    public void gone(String reason) {
      closeReason = Optional.of(reason);
    }
  }

  @AfterEach
  void shutDownEventLoop() {
    var _ = loop.shutdownGracefully();
  }

  private void advance(long millis) {
    nowNs += Duration.ofMillis(millis).toNanos();
    watch.poll();
  }

  /// Returns a packet with this first byte, followed by a connection ID. A first byte of 0x40 makes
  /// a short header, and 0xc0 a long header.
  private static ByteBuffer packet(int firstByte, byte[] id) {
    return ByteBuffer.allocate(64).put((byte) firstByte).put(id).put(new byte[40]).flip();
  }

  private void reportPortUnreachable(byte[] id) {
    watch.undelivered(connection.address, packet(0x40, id));
  }

  @Test
  void doesNotProbeAnActivePeer() {
    for (int i = 0; i < 100; i++) {
      advance(500);
      peer.onPacket();
    }
    assertEquals(0, connection.probes);
  }

  @Test
  void probesAnIdlePeerAtGrowingIntervals() {
    int polls = 0;
    for (int probes = 1; probes <= 6; probes++) {
      while (connection.probes < probes) {
        advance(100);
        polls++;
      }
      peer.onPacket();
      advance(0);
    }
    // Six probe intervals of 0.6, 1.2, 2.4, 4.8, 5 and 5 s take 190 polls of 100 ms.
    assertEquals(190, polls);
    advance(100);
    peer.onPacket();
    advance(100);
    advance(600);
    assertEquals(7, connection.probes, "traffic from the peer resets the probe interval");
  }

  /// Answers this many probes with ICMP port unreachable errors. Each error is reported twice, and
  /// must be counted only once.
  private void failProbes(int probeCount) {
    for (int i = 0; i < probeCount; i++) {
      reportPortUnreachable(connection.id);
      reportPortUnreachable(connection.id);
      advance(250);
    }
  }

  @Test
  void closesAPeerWhosePortStaysUnreachable() {
    advance(600);
    failProbes(8);
    assertEquals(9, connection.probes);
    assertEquals(
        Optional.empty(),
        connection.closeReason,
        "must stay open, because NAT rebinding may have changed the port");
    reportPortUnreachable(ID);
    assertEquals(Optional.of("the peer's port is closed"), connection.closeReason);
  }

  @Test
  void matchesAPeerThatDoesNotExposeItsId() {
    connection.exposesId = false;
    advance(600);
    failProbes(9);
    assertEquals(Optional.of("the peer's port is closed"), connection.closeReason);
  }

  @Test
  void aPacketResetsTheIcmpErrorCount() {
    advance(600);
    failProbes(8);
    peer.onPacket();
    reportPortUnreachable(ID);
    advance(0);
    advance(1_200);
    failProbes(8);
    assertEquals(Optional.empty(), connection.closeReason, "a packet resets the ICMP error count");
  }

  @Test
  void aLocalPauseDoesNotCloseThePeer() {
    advance(600);
    reportPortUnreachable(ID);
    advance(5_000);
    reportPortUnreachable(ID);
    assertEquals(Optional.empty(), connection.closeReason);
  }

  @Test
  void ignoresErrorsThatDoNotQuoteTheId() {
    byte[] wrongId = ID.clone();
    wrongId[8]++;
    advance(600);
    for (int i = 0; i < 10; i++) {
      reportPortUnreachable(wrongId);
      reportPortUnreachable(new byte[0]);
      reportPortUnreachable(Arrays.copyOf(ID, 8));
      watch.undelivered(connection.address, packet(0xc0, ID));
      watch.undelivered(connection.address, ByteBuffer.allocate(0));
      watch.undelivered(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_001), packet(0x40, ID));
      advance(250);
    }
    assertEquals(Optional.empty(), connection.closeReason);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 4, 7})
  void ignoresErrorsForShortIds(int length) {
    connection.id = Arrays.copyOf(ID, length);
    advance(600);
    failProbes(10);
    assertEquals(Optional.empty(), connection.closeReason);
    advance(6_900);
    assertEquals(Optional.of("no response for 10 s"), connection.closeReason);
  }

  @Test
  void ignoresErrorsForAFormerAddress() {
    InetSocketAddress formerAddress = connection.address;
    connection.address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 2_000);
    advance(600);
    watch.undelivered(formerAddress, packet(0x40, ID));
    advance(2_000);
    watch.undelivered(formerAddress, packet(0x40, ID));
    assertEquals(Optional.empty(), connection.closeReason);
    failProbes(9);
    assertEquals(Optional.of("the peer's port is closed"), connection.closeReason);
  }

  @Test
  void doesNotProbeARemovedPeer() {
    watch.remove(peer);
    watch.remove(peer);
    advance(20_000);
    failProbes(10);
    assertEquals(0, connection.probes);
    assertEquals(Optional.empty(), connection.closeReason);
  }

  @Test
  void removingPeersKeepsTheOthers() {
    var others = new ArrayList<FakeConnection>();
    var watched = new ArrayList<SilentPeer>();
    for (int i = 0; i < 5; i++) {
      others.add(new FakeConnection());
      watched.add(watch.add(loop, others.getLast(), TIMES));
    }
    watch.remove(watched.get(1));
    watch.remove(watched.get(4));
    watch.remove(peer);
    watch.remove(watched.get(1));
    advance(600);
    assertEquals(List.of(1, 0, 1, 1, 0), others.stream().map(each -> each.probes).toList());
    assertEquals(0, connection.probes);
  }

  @Test
  void rejectsInvalidIntervals() {
    assertThrows(
        IllegalArgumentException.class, () -> SilenceTimes.lostAfter(Duration.ofMillis(100)));
    assertThrows(
        IllegalArgumentException.class,
        () -> new SilenceTimes(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(1)));
  }

  @Test
  void anIdlePeerHasTimeToAnswerEveryProbe() {
    var idle = new FakeConnection();
    SilentPeer idlePeer = watch.add(loop, idle, SilenceTimes.lostAfter(Duration.ofSeconds(30)));
    for (int probes = 1; probes <= 10; probes++) {
      for (int polls = 0; polls < 150 && idle.probes < probes; polls++) {
        advance(100);
      }
      assertEquals(probes, idle.probes);
      advance(14_000);
      idlePeer.onPacket();
      advance(0);
    }
    assertEquals(Optional.empty(), idle.closeReason);
    advance(15_000);
    advance(15_000);
    assertEquals(Optional.of("no response for 30 s"), idle.closeReason);
  }

  @Test
  void waitsForTheResponseToALateProbe() {
    advance(20_000);
    advance(4_999);
    assertEquals(Optional.empty(), connection.closeReason);
    advance(1);
    assertEquals(Optional.of("no response for 25 s"), connection.closeReason);
  }
}
