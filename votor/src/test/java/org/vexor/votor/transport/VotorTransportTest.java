package org.vexor.votor.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.base.MemoryBudget;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Await;

final class VotorTransportTest {
  private static final InetSocketAddress EPHEMERAL_ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final PortLoops loops =
      PortLoops.start("votor-test", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
  private final Keypair serverIdentity = Keypair.generate();
  private final Keypair clientIdentity = Keypair.generate();
  private final Queue<Map.Entry<Pubkey, byte[]>> received = new ConcurrentLinkedQueue<>();
  private final VotorServer server =
      VotorServer.start(
          loops,
          EPHEMERAL_ADDRESS,
          serverIdentity,
          clientIdentity.publicKey()::equals,
          (sender, datagram) -> received.add(Map.entry(sender, datagram)));

  @AfterEach
  void closeAll() {
    closers.forEach(Runnable::run);
    server.close();
    loops.close();
  }

  private VotorDialler dial(Keypair identity) {
    VotorDialler dialler = VotorDialler.bind(loops, EPHEMERAL_ADDRESS, identity, _ -> {});
    closers.push(dialler::close);
    dialler.peers(Map.of(serverIdentity.publicKey(), server.localAddress()));
    return dialler;
  }

  @Test
  void theConnectionLimitsFollowTheHeap() {
    ConnectionLimits small =
        VotorServer.limits(MemoryBudget.usableBytes(MemoryBudget.MIN_HEAP_MIB));
    ConnectionLimits full = VotorServer.limits(Long.MAX_VALUE);
    assertEquals(
        List.of(256, 64, 8),
        List.of(small.connections(), small.handshakes(), small.handshakesPerAddress()));
    assertEquals(
        List.of(4_000, 1_000, 32),
        List.of(full.connections(), full.handshakes(), full.handshakesPerAddress()));
  }

  @Test
  void deliversDatagramsWithSenderIdentity() {
    VotorDialler dialler = dial(clientIdentity);
    Await.until("a connection", () -> dialler.reachable() == 1);
    byte[] datagram = new byte[236];
    Arrays.fill(datagram, (byte) 5);
    dialler.broadcast(datagram);
    Await.until("the datagram", () -> !received.isEmpty());
    assertEquals(clientIdentity.publicKey(), received.element().getKey());
    assertArrayEquals(datagram, received.element().getValue());
  }

  @Test
  void keepsIdleConnectionAlive() {
    VotorDialler dialler = dial(clientIdentity);
    Await.until("a connection", () -> dialler.reachable() == 1);
    dialler.broadcast(new byte[236]);
    Await.until("the datagram, and twice again", () -> received.size() >= 3);
    assertEquals(List.of(clientIdentity.publicKey()), server.peers());
    assertTrue(dialler.lastClose(serverIdentity.publicKey()).isEmpty());
  }

  @Test
  void rejectsUnexpectedIdentity() {
    VotorDialler dialler = dial(Keypair.generate());
    Await.until("a refusal", () -> server.closed(VotorClose.NOT_ADMITTED) == 1);
    Await.until(
        "its reason",
        () ->
            dialler
                .lastClose(serverIdentity.publicKey())
                .filter(VotorClose.NOT_ADMITTED::equals)
                .isPresent());
    assertEquals(0, received.size());
  }

  @Test
  void rejectsBannedPeer() {
    VotorDialler first = dial(clientIdentity);
    Await.until("a connection", () -> server.peers().contains(clientIdentity.publicKey()));
    server.ban(clientIdentity.publicKey());
    Await.until("its end", () -> first.reachable() == 0 && server.peers().isEmpty());
    VotorDialler second = dial(clientIdentity);
    Await.until(
        "the reason",
        () ->
            second
                .lastClose(serverIdentity.publicKey())
                .filter(VotorClose.BANNED::equals)
                .isPresent());
  }

  @Test
  void aFloodIsDroppedAndThenEndsTheConnection() {
    var limiter = new DatagramRateLimiter(0);
    int accepted = 0;
    int dropped = 0;
    while (true) {
      DatagramRateLimiter.Action action = limiter.onDatagram(0);
      if (action == DatagramRateLimiter.Action.CLOSE) {
        break;
      }
      accepted += action == DatagramRateLimiter.Action.ACCEPT ? 1 : 0;
      dropped += action == DatagramRateLimiter.Action.DROP ? 1 : 0;
    }
    assertEquals(50, accepted, "a second's worth at once");
    assertEquals(500, dropped, "ten seconds' worth too many");
    var steadyLimiter = new DatagramRateLimiter(0);
    for (int i = 0; i < 10_000; i++) {
      assertEquals(
          DatagramRateLimiter.Action.ACCEPT,
          steadyLimiter.onDatagram(i * 20_000_000L),
          "50 a second for ever");
    }
  }
}
