package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.masque.ProxyVerdict.Kind;
import org.vexor.gateway.proxy.LoopbackTestProxy;
import org.vexor.masque.bind.proxy.BindAddress;
import org.vexor.masque.bind.proxy.BindService;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.route.RouteListener;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.testkit.Await;
import org.vexor.testkit.ProxyFiles;

/// The separate connection on which a node's TVU receives from its proxy.
final class TvuConnectionTest {
  @TempDir private Path directory;

  private MasqueProxy proxy(String extraConfig) throws Exception {
    var addresses = List.of(BindAddress.parse("127.0.0.3"), BindAddress.parse("127.0.0.4"));
    return LoopbackTestProxy.start(
        directory, 0, extraConfig, Optional.of(new BindService(addresses)));
  }

  private MasqueNode node(MasqueProxy proxy, Optional<String> auth, String... versions)
      throws Exception {
    var config =
        new MasqueConfig(
            true,
            Optional.of("127.0.0.1"),
            proxy.localAddress().getPort(),
            Optional.of(ProxyFiles.caCertificate(directory)),
            Optional.empty(),
            auth,
            List.of(versions),
            MasqueConfig.Policy.DIRECT,
            true,
            Optional.empty());
    return MasqueNode.start(config, Optional.empty(), (_, _) -> {});
  }

  private static PacketEngine engine(MasqueNode node, String role) {
    return new Egress(Optional.of(node), RouteListener.NONE)
        .engine(role, EngineOptions.DEFAULT.withFrames(64, 64));
  }

  private static PacketPort open(PacketEngine engine) {
    return engine.open(PortOptions.bind(Endpoint.parse("0.0.0.0:0")), (_, _) -> {});
  }

  private static void awaitVerdict(MasqueNode node, Kind kind) {
    Await.until(() -> kind + "; " + node.verdict(), () -> node.verdict().kind() == kind);
  }

  @Test
  void onlyTheTvuHasOneAndItSharesThePublicAddress() throws Exception {
    try (MasqueProxy proxy = proxy("")) {
      try (MasqueNode node = node(proxy, Optional.empty(), "3");
          PacketEngine gossip = engine(node, "gossip")) {
        Endpoint gossipAddress = open(gossip).localEndpoint();
        assertEquals(1, proxy.connections());
        try (PacketEngine tvu = engine(node, "tvu")) {
          assertEquals(gossipAddress.address(), open(tvu).localEndpoint().address());
          assertEquals(2, proxy.connections());
        }
      }
      Await.until(() -> "both connections to close", () -> proxy.connections() == 0);
    }
  }

  @Test
  void usesReloadedCredentials() throws Exception {
    Path users = Files.writeString(directory.resolve("users"), "basic bob renewed\n");
    Path auth = Files.writeString(directory.resolve("client.auth"), "basic bob old\n");
    try (MasqueProxy proxy = proxy("auth = '%s'".formatted(users));
        MasqueNode node = node(proxy, Optional.of(auth.toString()), "3");
        PacketEngine tvu = engine(node, "tvu")) {
      assertThrows(PortException.class, () -> open(tvu));
      Files.writeString(auth, "basic bob renewed\n");
      awaitVerdict(node, Kind.READY);
      assertEquals("127.0.0.3", open(tvu).localEndpoint().address().getHostAddress());
    }
  }

  @Test
  void degradesTheRowIfItAloneFails() throws Exception {
    try (MasqueProxy proxy = proxy("[proxy.limits]\nconnections_per_address = 1");
        MasqueNode node = node(proxy, Optional.empty(), "3", "2")) {
      awaitVerdict(node, Kind.READY);
      try (PacketEngine _ = engine(node, "tvu")) {
        Await.until(
            () -> "the fallback; " + node.status(),
            () ->
                node.status()
                    .getFirst()
                    .reason()
                    .contains("; TVU connection degraded over HTTP/2"));
        assertEquals(ComponentStatus.State.DEGRADED, node.status().getFirst().state());
        assertTrue(node.isUsable());
      }
    }
  }
}
