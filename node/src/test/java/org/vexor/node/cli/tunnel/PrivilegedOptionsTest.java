package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.NoNameServers;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.proxy.PemIdentity;
import org.vexor.node.status.StatusClient;
import org.vexor.testkit.Await;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.testkit.net.VirtualHosts.Host;

/// The options that change a host's network: those of `tunnel ip` and `tunnel transparent`, and
/// `--xdp-confirm`. The proxies and servers are on the left host, and the commands on the right.
@RequiresRoot
final class PrivilegedOptionsTest {
  private static final int TIMEOUT_MS = 60_000;
  private static final int PORT = 77;

  @TempDir private static Path directory;

  private static final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private static VirtualHosts hosts;
  private static ServerSocket server;
  private static List<String> passwordOptions;
  private static List<String> certificateOptions;

  @BeforeAll
  static void startProxies() throws Exception {
    Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/sbin/nft")), "nft is not installed");
    // Replaces the real program, which would configure the name servers of the real host.
    Path resolvectl = Files.createDirectory(directory.resolve("bin")).resolve("resolvectl");
    Files.writeString(resolvectl, "#!/bin/sh\necho \"$@\" >> " + directory.resolve("dns") + "\n");
    assertTrue(resolvectl.toFile().setExecutable(true));

    hosts = VirtualHosts.create("vxopt");
    resources.push(hosts);
    hosts.left().ip("route", "add", "local", "192.0.2.0/24", "dev", "lo");
    hosts.right().ip("route", "add", "default", "via", hosts.left().ipv4());
    server = on(hosts.left(), () -> new ServerSocket(PORT));
    server.setSoTimeout(TIMEOUT_MS);
    resources.push(server);

    PemIdentity proxy = PemIdentity.create(directory);
    PemIdentity client = PemIdentity.create(directory);
    VexorProcess passwordProxy =
        startProxy(
            443,
            "--self-signed=" + directory,
            "--auth=" + Files.writeString(directory.resolve("auth"), "basic alice secret\n"));
    VexorProcess certificateProxy =
        startProxy(
            444,
            "--cert=" + proxy.certificate(),
            "--key=" + proxy.key(),
            "--client-ca=" + client.certificate());
    awaitOut(passwordProxy, "IP tunnels");
    awaitOut(certificateProxy, "IP tunnels");
    passwordOptions =
        List.of(
            "--proxy=" + hosts.left().ipv4() + ":443",
            "--ca=" + directory.resolve("ca.pem"),
            "--auth=alice:secret",
            "--http-versions=2",
            "--json",
            "--metrics=8080",
            "--status-socket=" + directory.resolve("s"));
    certificateOptions =
        List.of(
            "--proxy=" + hosts.left().ipv4() + ":444",
            "--proxy-key=" + proxy.hexKey(),
            "--cert=" + client.certificate(),
            "--key=" + client.key(),
            "--status-socket=none");
  }

  private static VexorProcess startProxy(int port, String... options) throws IOException {
    VexorProcess proxy =
        start(
            hosts.left(),
            "proxy",
            "--listen=" + hosts.left().ipv4() + ":" + port,
            "--allow=192.0.2.0/24",
            "--ip-pool=198.18.7.0/24",
            "--ip-route=198.51.100.0/24",
            "--ip-route=203.0.113.0/24",
            "--ip-egress=none",
            "--status-socket=none",
            List.of(options));
    resources.push(proxy);
    return proxy;
  }

  @AfterAll
  static void stopProxies() {
    CloseHelper.closeAll(resources);
  }

  /// Starts a command, whose standard input is one empty line.
  private static VexorProcess start(Host host, Object... arguments) throws IOException {
    return VexorProcess.startWithWrapper(
        NoNameServers.on(
            host,
            "env",
            "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
            "PATH=" + directory.resolve("bin") + ":" + System.getenv("PATH"),
            "sh",
            "-c",
            "exec \"$@\" <<END\n\nEND",
            "-"),
        RunningCommand.flatten(arguments));
  }

  private static void awaitOut(VexorProcess process, String text) {
    process.await(
        () -> process.out().toString().contains(text) || ProcessHandle.of(process.pid()).isEmpty());
    assertTrue(process.out().toString().contains(text), () -> process.out() + " " + process.err());
  }

  private static <T> T on(Host host, Callable<T> task) throws Exception {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return task.call();
    }
  }

  private static Socket connect(String address, int port) throws Exception {
    return on(hosts.right(), () -> new Socket(address, port));
  }

  /// Checks the effects of the monitoring options and of `--http-versions` in [#passwordOptions].
  private static void assertReportsItsState(VexorProcess tunnel) throws Exception {
    awaitOut(tunnel, "\"event\":\"proxy\",\"state\":\"ready");
    tunnel.awaitErr(line -> line.contains("/metrics"));
    connect("127.0.0.1", 8080).close();
    assertEquals(
        2, StatusClient.query(directory.resolve("s")).findPath("http_version_now").asInt());
  }

  /// The destinations that are routed into the interface.
  private static List<String> routes(String interfaceName) {
    return hosts
        .right()
        .ip("-4", "route", "show", "table", "all", "dev", interfaceName)
        .lines()
        .map(line -> line.split(" ", 2)[0])
        .filter(destination -> destination.matches("(198\\.51|203\\.0)\\..*"))
        .toList();
  }

  @Test
  @EffectOf({
    "tunnel ip --proxy",
    "tunnel ip --ca",
    "tunnel ip --auth",
    "tunnel ip --http-versions",
    "tunnel ip --json",
    "tunnel ip --metrics",
    "tunnel ip --status-socket",
    "tunnel ip --tun",
    "tunnel ip --target",
    "tunnel ip --route",
    "tunnel ip --mtu",
    "tunnel ip --dns"
  })
  void anIpTunnelConfiguresItsInterface() throws Exception {
    try (var tunnel =
        start(
            hosts.right(),
            "tunnel",
            "ip",
            passwordOptions,
            "--tun=vpn7",
            "--target=198.51.100.0/24",
            "--route=198.51.100.0/25",
            "--route=203.0.113.0/24",
            "--mtu=1290",
            "--dns=192.0.2.53")) {
      awaitOut(tunnel, "addresses 198.18.7.");

      assertReportsItsState(tunnel);
      assertEquals(List.of("198.51.100.0/25"), routes("vpn7"));
      assertTrue(hosts.right().ip("link", "show", "vpn7").contains(" mtu 1290 "));
      Path calls = directory.resolve("dns");
      Await.until(
          "resolvectl",
          () -> Files.exists(calls) && Files.readString(calls).contains("dns vpn7 192.0.2.53"));
      assertEquals(0, tunnel.terminate());
    }
  }

  @Test
  @EffectOf({
    "tunnel ip --proxy-key",
    "tunnel ip --cert",
    "tunnel ip --key",
    "tunnel ip --ip-path",
    "tunnel ip --ipproto"
  })
  void anIpTunnelRequestsTheChosenPathWithACertificate() throws Exception {
    // This path puts the protocol number into the target, so that the advertised route shows it.
    String path = "--ip-path=/.well-known/masque/ip/203.0.113.{ipproto}/6/";
    try (var tunnel =
        start(
            hosts.right(),
            "tunnel",
            "ip",
            certificateOptions,
            "--tun=vpn8",
            path,
            "--ipproto=17")) {
      awaitOut(tunnel, "addresses 198.18.7.");

      assertEquals(List.of("203.0.113.17"), routes("vpn8"));
      assertEquals(0, tunnel.terminate());
    }
  }

  /// Whether the next connection that the server accepts comes from the proxy's host.
  private static boolean acceptsFromProxy() throws IOException {
    Socket accepted = server.accept();
    resources.push(accepted);
    return !accepted.getInetAddress().getHostAddress().equals(hosts.right().ipv4());
  }

  @Test
  @EffectOf({
    "tunnel transparent --proxy",
    "tunnel transparent --ca",
    "tunnel transparent --auth",
    "tunnel transparent --http-versions",
    "tunnel transparent --json",
    "tunnel transparent --metrics",
    "tunnel transparent --status-socket",
    "tunnel transparent --route",
    "tunnel transparent --except",
    "tunnel transparent --no-containers",
    "tunnel transparent --tunnels"
  })
  void aTransparentTunnelCarriesOneConnectionToTheSelectedNetwork() throws Exception {
    try (var tunnel =
        start(
            hosts.right(),
            "tunnel",
            "transparent",
            passwordOptions,
            "--route=192.0.2.0/28",
            "--except=192.0.2.2/32",
            "--no-containers",
            "--tunnels=1")) {
      assertReportsItsState(tunnel);
      assertFalse(hosts.right().run("nft", "list", "tables").contains("bridges"));
      assertFalse(tunnel.out().toString().contains("containers' traffic"), tunnel.out()::toString);

      for (String address : List.of("192.0.2.2", "192.0.2.100", "192.0.2.1")) {
        resources.push(connect(address, PORT));
        assertEquals(address.equals("192.0.2.1"), acceptsFromProxy(), address);
      }
      try (Socket second = connect("192.0.2.1", PORT)) {
        second.setSoTimeout(TIMEOUT_MS);
        assertEquals(-1, second.getInputStream().read());
      } catch (SocketException _) {
        // The connection was reset instead of closed.
      }
      assertEquals(0, tunnel.terminate());
      awaitOut(tunnel, "\"connections_refused\":1");
    }
  }

  @Test
  @EffectOf({
    "tunnel transparent --proxy-key",
    "tunnel transparent --cert",
    "tunnel transparent --key"
  })
  void aTransparentTunnelConnectsWithACertificate() throws Exception {
    try (var tunnel = start(hosts.right(), "tunnel", "transparent", certificateOptions)) {
      awaitOut(tunnel, "proxy ready");
      awaitOut(tunnel, " goes through ");

      resources.push(connect("192.0.2.1", PORT));
      assertTrue(acceptsFromProxy());
      assertEquals(0, tunnel.terminate());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  @EffectOf({"tunnel ip --seconds", "tunnel transparent --seconds"})
  void exitsAfterItsDuration(String mode) throws Exception {
    try (var tunnel = start(hosts.right(), "tunnel", mode, certificateOptions, "--seconds=1")) {
      assertEquals(0, tunnel.awaitExit(), tunnel.err()::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"serve --listen=10.77.0.2:8009", "send --to=10.77.0.1:8009 --wait=600"})
  @EffectOf({"tpu serve --xdp-confirm", "tpu send --xdp-confirm"})
  void enterKeepsTheXdpProgram(String arguments) throws Exception {
    try (var command =
        start(
            hosts.right(),
            "tpu",
            List.of(arguments.split(" ", -1)),
            "--backend=af_xdp",
            "--xdp-confirm=600")) {
      command.awaitErr(line -> line.startsWith("press Enter within 600 s"));
      command.awaitErr("confirmed"::equals);
      int _ = command.terminate();
    }
  }
}
