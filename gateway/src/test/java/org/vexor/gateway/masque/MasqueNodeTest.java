package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gateway.masque.ProxyVerdict.Kind;
import org.vexor.gateway.proxy.LoopbackTestProxy;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Await;
import org.vexor.testkit.ProxyFiles;
import org.vexor.testkit.net.UdpEcho;

final class MasqueNodeTest {

  @TempDir private Path directory;
  private final List<String> logLines = new CopyOnWriteArrayList<>();
  private final UdpEcho echo = UdpEcho.start();

  @AfterEach
  void stopEcho() {
    echo.close();
  }

  private MasqueProxy proxy(int port, String extraConfig) throws Exception {
    return LoopbackTestProxy.start(directory, port, extraConfig);
  }

  private MasqueNode node(int port, Optional<String> auth, boolean withEcho) throws Exception {
    return MasqueNode.start(
        config(port, auth, List.of(), withEcho), Optional.empty(), (_, line) -> logLines.add(line));
  }

  /// Starts a node without TCP fallback, whose verdict does not depend on the handshake's speed.
  private MasqueNode http3Node(int port, Optional<String> auth) throws Exception {
    return MasqueNode.start(
        config(port, auth, List.of("3"), true), Optional.empty(), (_, line) -> logLines.add(line));
  }

  private MasqueConfig config(
      int port, Optional<String> auth, List<String> versions, boolean withEcho) {
    return new MasqueConfig(
        true,
        Optional.of("127.0.0.1"),
        port,
        Optional.of(ProxyFiles.caCertificate(directory)),
        Optional.empty(),
        auth,
        versions,
        MasqueConfig.Policy.DIRECT,
        false,
        withEcho ? Optional.of("127.0.0.1:" + echo.port()) : Optional.empty());
  }

  /// Waits until READY is logged. The node is DEGRADED first if TCP connects before HTTP/3.
  private void awaitReady(MasqueNode node) {
    Kind firstVerdict = node.awaitVerdict(Duration.ofSeconds(20)).kind();
    assertTrue(firstVerdict == Kind.READY || firstVerdict == Kind.DEGRADED, logLines::toString);
    await("HTTP/3", () -> logLines.stream().anyMatch(line -> line.contains(" ready over HTTP/3")));
    assertEquals(Kind.READY, node.verdict().kind(), logLines::toString);
  }

  private void await(String what, BooleanSupplier condition) {
    Await.until(() -> what + "; " + logLines, condition::getAsBoolean);
  }

  @Test
  void reloadsItsCredentialsFile() throws Exception {
    Path users = Files.writeString(directory.resolve("users"), "basic bob renewed\n");
    Path auth = Files.writeString(directory.resolve("client.auth"), "basic bob old\n");
    try (MasqueProxy proxy = proxy(0, "auth = '%s'".formatted(users));
        MasqueNode node = http3Node(proxy.localAddress().getPort(), Optional.of(auth.toString()))) {
      await("the refusal", () -> node.verdict().kind() == Kind.REFUSED);
      Files.writeString(auth, "basic bob renewed\n");
      await("a tunnel", () -> node.verdict().kind() == Kind.READY);
    }
  }

  @Test
  void passesTheEchoCheckAndCarriesDatagrams() throws Exception {
    try (MasqueProxy proxy = proxy(0, "");
        MasqueNode node = http3Node(proxy.localAddress().getPort(), Optional.empty())) {
      assertEquals(
          Kind.READY, node.awaitVerdict(Duration.ofSeconds(20)).kind(), logLines::toString);
      assertTrue(node.isUsable());
      assertTrue(node.status().getFirst().performance().startsWith("echo in "));
      await("the line", () -> !logLines.isEmpty());
      assertTrue(logLines.getFirst().contains(" ready over HTTP/3, echo of 127.0.0.1:"));
      try (PacketEngine engine = node.engine(EngineOptions.DEFAULT.withFrames(64, 64))) {
        var responseLengths = new CopyOnWriteArrayList<Integer>();
        PacketPort port =
            engine.open(
                PortOptions.bind(Endpoint.parse("0.0.0.0:0")),
                (_, datagram) -> responseLengths.add(datagram.length()));
        var payload = MemorySegment.ofArray(new byte[99]);
        assertTrue(port.send(payload, 0, 99, Endpoint.loopback(echo.port())));
        await(
            "the answer",
            () -> {
              int _ = engine.doWork();
              return responseLengths.contains(99);
            });
      }
    }
  }

  @Test
  void becomesReadyWithoutAnEchoServer() throws Exception {
    try (MasqueProxy proxy = proxy(0, "");
        MasqueNode node = node(proxy.localAddress().getPort(), Optional.empty(), false)) {
      awaitReady(node);
    }
  }

  @Test
  void logsRejectedCredentialsOnce() throws Exception {
    Path auth = Files.writeString(directory.resolve("auth"), "basic bob right\n");
    String extraConfig = "auth = \"" + auth + "\"";
    try (MasqueProxy proxy = proxy(0, extraConfig);
        MasqueNode node = http3Node(proxy.localAddress().getPort(), Optional.of("bob:wrong"))) {
      assertEquals(Kind.REFUSED, node.awaitVerdict(Duration.ofSeconds(20)).kind());
      await("the line", () -> logLines.size() == 1);
      assertTrue(logLines.getFirst().contains("credentials are not accepted"), logLines::toString);
      assertTrue(
          logLines.getFirst().endsWith("; continuing without the proxy"), logLines::toString);
      assertFalse(logLines.toString().contains("wrong"), logLines::toString);
      assertFalse(node.isUsable());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"3", "2", "1.1"})
  void authenticatesWithItsSolanaIdentity(String version) throws Exception {
    Keypair identity = Keypair.generate();
    Path auth = directory.resolve("auth");
    Files.writeString(auth, "key node " + identity.publicKey() + "\n");
    try (MasqueProxy proxy = proxy(0, "auth = \"" + auth + "\"")) {
      int port = proxy.localAddress().getPort();
      MasqueConfig config = config(port, Optional.empty(), List.of(version), true);
      try (MasqueNode node =
              MasqueNode.start(config, Optional.of(identity), (_, line) -> logLines.add(line));
          MasqueNode other =
              MasqueNode.start(config, Optional.of(Keypair.generate()), (_, _) -> {})) {
        assertEquals(
            Kind.READY, node.awaitVerdict(Duration.ofSeconds(20)).kind(), logLines::toString);
        assertEquals(Kind.REFUSED, other.awaitVerdict(Duration.ofSeconds(20)).kind());
      }
    }
  }

  @Test
  void logsTheLossAndRecoveryOfTheProxy() throws Exception {
    MasqueProxy first = proxy(0, "");
    int port = first.localAddress().getPort();
    try (MasqueNode node = node(port, Optional.empty(), true)) {
      awaitReady(node);
      int lossIndex = logLines.size();
      first.close();
      await("the loss", () -> node.verdict().kind() == Kind.UNREACHABLE);
      try (MasqueProxy _ = proxy(port, "")) {
        await("the return", node::isUsable);
        await("the lines", () -> logLines.size() >= lossIndex + 2);
        assertTrue(logLines.get(lossIndex).contains(" unreachable: "), logLines::toString);
        assertTrue(logLines.get(lossIndex + 1).contains(" over HTTP/"), logLines::toString);
      }
    } finally {
      first.close();
    }
  }
}
