package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Await;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.Shredder;

final class ForwardServiceTest {
  private static final int TIMEOUT_MS = 120_000;

  private long nextSlot = 1;

  @Test
  void everyDestinationGetsEveryShredUnchanged() throws Exception {
    try (var one = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        var other = new DatagramSocket(0, InetAddress.ofLiteral("::1"));
        var node =
            VexorNode.start(
                VexorNodeTest.config()
                    .forward(
                        List.of(
                            Endpoint.parse("127.0.0.1:" + one.getLocalPort()),
                            Endpoint.parse("[::1]:" + other.getLocalPort())))
                    .build())) {
      // Data and coding shreds, too few to recover the others.
      for (byte[] bytes : fecSet(1).subList(20, 44)) {
        send(node, bytes);
        assertArrayEquals(bytes, receive(one));
        assertArrayEquals(bytes, receive(other));
      }
      assertEquals(
          0, VexorNodeTest.row(node, "forward").metrics().getOrDefault("unsent", -1).intValue());
    }
  }

  @Test
  void followsANameThatResolvesLateAndThenMoves() throws Exception {
    var address = new AtomicReference<Optional<Endpoint>>(Optional.empty());
    var environment =
        new NodeEnvironment() {
          @Override
          public Optional<Endpoint> resolve(String destination) {
            return Objects.requireNonNull(address.get());
          }
        };
    try (var receiver = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        var node =
            VexorNode.start(
                VexorNodeTest.config()
                    .environment(environment)
                    .forwardTo(List.of("receiver.test:8001"))
                    .build())) {
      assertEquals(
          "receiver.test:8001: the name does not resolve",
          VexorNodeTest.row(node, "forward").reason());
      // The kernel refuses port 0, whatever the host's routes.
      address.set(Optional.of(Endpoint.loopback(0)));
      sendUntil(node, "dropping");
      assertEquals(State.DEGRADED, VexorNodeTest.row(node, "forward").state());
      assertEquals(0L, VexorNodeTest.row(node, "forward").metrics().get("packets"));
      address.set(Optional.of(Endpoint.loopback(receiver.getLocalPort())));
      sendUntil(node, "to receiver.test:8001 (127.0.0.1:");
      assertEquals(1203, receive(receiver).length);
    }
  }

  private void sendUntil(VexorNode node, String status) throws InterruptedException {
    Await.until(
        () -> VexorNodeTest.row(node, "forward").reason(),
        () -> {
          send(node, fecSet(nextSlot++).getFirst());
          return VexorNodeTest.row(node, "forward").reason().contains(status);
        });
  }

  private static List<byte[]> fecSet(long slot) {
    List<byte[]> shreds = new ArrayList<>();
    var shredder = new Shredder(new Ed25519Signer(Keypair.fromSeed(new byte[32]))::sign, 7);
    shredder.startSlot(slot, slot - 1, new byte[32]);
    shredder.shred(
        new byte[1_000],
        0,
        1_000,
        0,
        false,
        (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
    return shreds;
  }

  private static void send(VexorNode node, byte[] shred) {
    var tvu = node.context().receiver().port().localEndpoint().toSocketAddress();
    try (var socket = new DatagramSocket()) {
      socket.send(new DatagramPacket(shred, shred.length, tvu));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] receive(DatagramSocket socket) throws Exception {
    socket.setSoTimeout(TIMEOUT_MS);
    var packet = new DatagramPacket(new byte[ShredLayout.MAX_SHRED_BYTES + 1], 1229);
    socket.receive(packet);
    return Arrays.copyOf(packet.getData(), packet.getLength());
  }
}
