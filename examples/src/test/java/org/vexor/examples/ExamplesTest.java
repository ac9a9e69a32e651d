package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.examples.nats.NatsConsumer;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.Credentials;
import org.vexor.masque.client.TunnelListener;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.node.Main;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.testkit.Fixtures;

/// Runs each example in its own JVM, against the `vexor` command where it needs a peer.
@Timeout(180)
final class ExamplesTest {
  private static final String ANY = "127.0.0.1:0";
  private static final String AGAVE_CAPTURE = "validator/agave-4.2.2-slots-45-46.bin.gz";
  private static final String FIREDANCER_CAPTURE = "firedancer/demo-shreds.pcap";

  private static void assertEchoes(int port) throws IOException {
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(10_000);
      byte[] hello = "hello".getBytes(StandardCharsets.UTF_8);
      socket.send(new DatagramPacket(hello, hello.length, InetAddress.getLoopbackAddress(), port));
      var reply = new DatagramPacket(new byte[100], 100);
      socket.receive(reply);
      assertEquals(
          "hello", new String(reply.getData(), 0, reply.getLength(), StandardCharsets.UTF_8));
    }
  }

  @Test
  void echoReplies() throws IOException {
    try (var echo = ChildProcess.start(Echo.class, ANY)) {
      assertEchoes(echo.port("echo on"));
    }
  }

  @Test
  void threadedEchoRepliesOnBothPortsAndCounts() throws IOException {
    int first;
    int second;
    try (var a = new DatagramSocket(0);
        var b = new DatagramSocket(0)) {
      first = a.getLocalPort();
      second = b.getLocalPort();
    }
    try (var echo =
        ChildProcess.start(ThreadedEcho.class, 2, "127.0.0.1:" + first, "127.0.0.1:" + second)) {
      assertTrue(echo.line("threads over").startsWith("2 threads"));
      assertEchoes(first);
      assertEchoes(second);
      assertTrue(echo.line(second + " received 1").endsWith("{}"));
    }
  }

  @Test
  void nettyEchoReplies() throws IOException {
    try (var echo = ChildProcess.start(NettyEcho.class, ANY)) {
      assertEchoes(echo.port("echo on"));
    }
  }

  @Test
  void nettyDnsResolvesName() throws Exception {
    try (var server = new NameServer();
        var client = ChildProcess.start(NettyDns.class, ANY, server.address(), "vexor.example")) {
      assertTrue(client.line("vexor.example").endsWith("/192.0.2.7"));
      client.assertEndsQuietly();
    }
  }

  @Test
  void aDatagramGoesThroughAProxyAndBack(@TempDir Path directory) throws Exception {
    try (var echo = ChildProcess.start(Echo.class, ANY);
        var denied = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        var proxy =
            ChildProcess.start(
                Main.class,
                "proxy",
                "--listen",
                ANY,
                "--self-signed",
                directory,
                "--allow",
                "127.0.0.0/8",
                "--deny",
                "*:" + denied.getLocalPort(),
                "--status-socket",
                "none")) {
      String address = "127.0.0.1:" + proxy.port("proxy on");
      Path ca = directory.resolve("ca.pem");
      String target = "127.0.0.1:" + echo.port("echo on");
      try (var client = ChildProcess.start(ThroughProxy.class, address, ca, target)) {
        assertEquals("response: hello", client.line("response"));
        client.assertEndsQuietly();
      }
      String deniedTarget = "127.0.0.1:" + denied.getLocalPort();
      try (var client = ChildProcess.start(ThroughProxy.class, address, ca, deniedTarget)) {
        assertTrue(client.line("the proxy answered").contains("403"));
      }
    }
  }

  /// The message is larger than a stream's write buffer, so the server has to apply backpressure.
  @Test
  void quicServerEchoesAStream() throws Exception {
    String message = "0123456789".repeat(12_000);
    try (var echo = ChildProcess.start(QuicEcho.class, message)) {
      assertEquals("response: " + message, echo.line("response: "));
      echo.assertEndsQuietly();
    }
  }

  @Test
  void embeddedProxyRelaysOnlyAuthenticatedClientsToAllowedTargets(@TempDir Path directory)
      throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    LocalAuthority.create(List.of(), List.of(loopback), Instant.now(), new SecureRandom())
        .save(directory);
    String token = "0123456789abcdef0123456789abcdef";
    try (var echo = ChildProcess.start(Echo.class, ANY);
        var denied = new DatagramSocket(0, loopback)) {
      String target = "127.0.0.1:" + echo.port("echo on");
      try (var proxy =
          ChildProcess.start(
              EmbeddedProxy.class,
              ANY,
              directory.resolve("cert.pem"),
              directory.resolve("key.pem"),
              Files.writeString(directory.resolve("credentials"), "bearer alice " + token),
              target)) {
        var anonymous =
            ClientOptions.of(
                UriTemplate.ofProxy("127.0.0.1:" + proxy.port("proxy on")),
                TlsOptions.of("h3").withTrust(PeerTrust.authorities(directory.resolve("ca.pem"))));
        ClientOptions alice = anonymous.withCredentials(new Credentials.Bearer(token));
        assertEquals("hello", sendHello(alice, target));
        assertEquals("status 403", sendHello(alice, "127.0.0.1:" + denied.getLocalPort()));
        assertEquals("status 407", sendHello(anonymous, target));
        proxy.process().toHandle().destroy(); // unlike Process.destroy, keeps the output open
        assertEquals("proxy stopped", proxy.line("stopped"));
      }
    }
  }

  /// Returns the target's response, or the HTTP status with which the proxy refused the tunnel.
  private static String sendHello(ClientOptions options, String target) throws Exception {
    var result = new CompletableFuture<String>();
    var listener =
        new TunnelListener() {
          @Override
          public void payload(UdpTunnel tunnel, ByteBuf payload) {
            result.complete(payload.toString(StandardCharsets.UTF_8));
          }

          @Override
          public void state(UdpTunnel tunnel, TunnelState state) {
            if (state instanceof TunnelState.Refused refused) {
              result.complete("status " + refused.status());
            }
          }
        };
    try (var proxy = ProxyClient.start(options)) {
      var tunnel = proxy.client().open(UdpTarget.of(target), listener);
      var _ = tunnel.send(Unpooled.copiedBuffer("hello", StandardCharsets.UTF_8));
      return result.get();
    }
  }

  @Test
  void bothVotorNodesFinalizeTheBlock() throws Exception {
    try (var cluster = ChildProcess.start(VotorCluster.class, "127.0.0.1:0", "127.0.0.1:0")) {
      String first = cluster.line("finalized");
      String second = cluster.line("finalized");
      assertTrue(first.endsWith(" finalized slot 1"), first);
      assertTrue(second.endsWith(" finalized slot 1"), second);
      assertNotEquals(first, second);
      cluster.assertEndsQuietly();
    }
  }

  @Test
  void everyExamplePrintsItsUsage() throws Exception {
    for (Class<?> example :
        List.of(
            BlockFlow.class,
            CaptureBlocks.class,
            ClusterNodes.class,
            Echo.class,
            CopyBot.class,
            EmbeddedNode.class,
            EmbeddedProxy.class,
            NatsConsumer.class,
            NettyDns.class,
            NettyEcho.class,
            PostgresIndexer.class,
            QuicEcho.class,
            SavaTransfer.class,
            SendTransfer.class,
            ThroughProxy.class,
            VotorCluster.class)) {
      try (var program = ChildProcess.start(example)) {
        assertTrue(program.line("usage: ").startsWith("usage: " + example.getSimpleName() + " "));
        assertEquals(2, program.process().waitFor());
      }
    }
  }

  @Test
  void nodesOfAClusterAreListed() throws Exception {
    try (var entrypoint =
            ChildProcess.start(
                Main.class,
                "gossip",
                "serve",
                "--listen",
                "127.0.0.1:24817",
                "--shred-version",
                7);
        var _ = entrypoint.port("127.0.0.1") > 0 ? entrypoint : null;
        var nodes = ChildProcess.start(ClusterNodes.class, "127.0.0.1:24817", 3)) {
      assertTrue(nodes.line("gossips on").endsWith("127.0.0.1:24817"));
      nodes.assertEndsQuietly();
    }
  }

  @Test
  void readsBlocksFromCapture() throws Exception {
    assertPrintsBlocks(AGAVE_CAPTURE, 194, 204);
  }

  @Test
  void readsBlocksFromFiredancerCapture() throws Exception {
    assertPrintsBlocks(FIREDANCER_CAPTURE, 1280);
  }

  private static void assertPrintsBlocks(String capture, int... transactionCounts)
      throws Exception {
    try (var blocks = ChildProcess.start(CaptureBlocks.class, Fixtures.solana(capture))) {
      for (int transactions : transactionCounts) {
        String expected =
            transactions + " transactions, " + transactions + " with valid signatures";
        assertTrue(blocks.line("slot").contains(expected));
      }
      blocks.assertEndsQuietly();
    }
  }

  @ParameterizedTest
  @CsvSource({
    AGAVE_CAPTURE + ", 4704, Ga8BBM7XdyckQFVY2as6nPTqHr2Ve7mPFtnasFTH3FCd",
    FIREDANCER_CAPTURE + ", 6051, 4rBaC4tZ4bd7fDGQpWpesBSmgqYmMzkASuZsZkbHCrBK"
  })
  void blocksFlowToASubscriber(String capture, int shredVersion, String leader) throws IOException {
    Path file = Fixtures.solana(capture);
    try (var flow = ChildProcess.start(BlockFlow.class, ANY, shredVersion, leader);
        var _ =
            ChildProcess.start(
                Main.class,
                "shreds",
                "replay",
                file,
                "--to",
                "127.0.0.1:" + flow.port("receiving on"))) {
      assertTrue(flow.line("slot").startsWith("slot "));
    }
  }
}
