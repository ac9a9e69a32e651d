package org.vexor.node.cli.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.send.StubCluster;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.UdpEcho;

/// The keys of `[masque]`, with `vexor tpu send` as the client.
final class MasqueKeysTest {
  @AutoClose private final StubCluster cluster = new StubCluster(1);

  @TempDir private Path directory;

  private Path writeConfig(RunningProxy proxy, String keys) throws IOException {
    return Files.writeString(
        directory.resolve("vexor.toml"),
        "[masque]\nenabled = true\nproxy_host = '127.0.0.1'\nproxy_port = %d\n%s"
            .formatted(Endpoint.parse(proxy.address()).port(), keys));
  }

  private void sendThrough(RunningProxy proxy, String keys) throws IOException {
    RunningCommand.runSuccessfully(
        "tpu",
        "send",
        "--backend=udp",
        "--to=" + cluster.tpuAddress(0),
        "--config=" + writeConfig(proxy, "policy = 'require'\n" + keys));
    assertTrue(proxy.metric("datagrams_to_targets") > 0);
  }

  @Test
  @EffectOf({
    "[masque] enabled",
    "[masque] proxy_host",
    "[masque] proxy_port",
    "[masque] policy",
    "[masque] ca",
    "[masque] auth",
    "[masque] http"
  })
  void sendsThroughTheProxyOverTheChosenHttpVersion() throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, RunningProxy.authentication(directory))) {
      sendThrough(proxy, "ca = '%s'\nauth = 'alice:secret'\nhttp = ['2']".formatted(proxy.ca()));

      assertTrue(proxy.metric("requests_http_2") > 0);
      assertEquals(0, proxy.metric("requests_http_3"));
    }
  }

  @Test
  @EffectOf({"[masque] proxy_key", "[masque] echo"})
  void checksAPinnedProxyWithTheEchoServer() throws Exception {
    PemIdentity server = PemIdentity.create(directory);
    String settings = "cert = '%s'\nkey = '%s'".formatted(server.certificate(), server.key());
    try (var proxy =
            RunningProxy.start(
                directory, RunningProxy.Source.FILE, RunningProxy.LOOPBACK + settings);
        var echo = UdpEcho.start()) {
      sendThrough(
          proxy, "proxy_key = '%s'\necho = '127.0.0.1:%d'".formatted(server.hexKey(), echo.port()));

      assertTrue(echo.datagrams() > 0);
    }
  }
}
