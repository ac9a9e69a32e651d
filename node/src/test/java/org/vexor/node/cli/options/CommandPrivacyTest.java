package org.vexor.node.cli.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.gateway.proxy.CredentialLoader;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.resolve.HostResolver;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.node.cli.CliRun;
import org.vexor.node.settings.ConfigReader;
import org.vexor.node.settings.TomlTable;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;
import org.vexor.testkit.ProxyFiles;
import picocli.CommandLine;

/// Tests that commands print no credentials, and do not silently bypass a required proxy.
final class CommandPrivacyTest {
  private static final List<String> INVALID_URLS =
      List.of("ftp://me:SECRET@127.0.0.1", "http://me:SECRET@a_b", "http://me:SECRET^@127.0.0.1");

  @TempDir private Path directory;

  private static String reportError(String... arguments) {
    var options = CommandLine.populateCommand(new ReportOptions(), arguments);
    String message =
        String.valueOf(assertThrows(ConfigException.class, options::aggregator).getMessage());
    assertFalse(message.contains("SECRET"), message);
    return message;
  }

  @Test
  void reportErrorsOmitCredentials() {
    INVALID_URLS.forEach(
        url -> assertTrue(reportError("--report-to=" + url).startsWith("--report-to")));
    String message =
        reportError(
            "--report-to=http://me:SECRET@127.0.0.1",
            "--report-as=a",
            "--report-proxy=socks5://me:SECRET@127.0.0.1");
    assertTrue(message.startsWith("--report-proxy"), message);
  }

  private static void assertStreamOmitsCredentials(String url) {
    CliRun run = CliRun.of(Map.of(), "stream", url);
    assertEquals(2, run.exitCode(), run::toString);
    assertFalse(run.err().contains("SECRET"), run.err());
  }

  @Test
  void streamErrorsOmitCredentials() {
    INVALID_URLS.forEach(CommandPrivacyTest::assertStreamOmitsCredentials);
  }

  private static void assertRefused(String cause, Map<String, String> environment, String command) {
    CliRun run = CliRun.of(environment, command.split(" ", -1));
    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.err().replace("'", "").contains(cause + " would bypass"), run::toString);
  }

  private static void assertNotRefused(Map<String, String> environment, String command) {
    CliRun run = CliRun.of(environment, command.split(" ", -1));
    assertFalse(run.err().isEmpty() || run.err().contains("bypass"), run::toString);
  }

  private Path write(String text) throws IOException {
    return Files.writeString(directory.resolve("a.toml"), text);
  }

  /// Each command has an invalid argument, so that it sends nothing if it is not refused.
  @ParameterizedTest
  @CsvSource({
    "vexor spy, spy",
    "vexor gossip serve, gossip serve --listen=a --shred-version=0",
    "vexor stream, stream ftp://remote.invalid/@localhost",
    "vexor shreds replay, shreds replay absent --to=a",
    "vexor perf send, perf send a --size=0",
    "vexor proxy, proxy",
    "--report-to to another host, localnet --nodes=0 --report-to=a",
    "--forward to another host, run --forward=a",
    "--report-proxy to another host, run --report-to=a --report-proxy=a"
  })
  void refusesToBypassARequiredProxy(String cause, String command) throws IOException {
    String config = " --config=" + write("[masque]\npolicy = 'require'\n");
    assertRefused(cause, Map.of(), command + config);
    assertRefused(cause, Map.of("VEXOR_MASQUE_POLICY", "require\n"), command);
    assertNotRefused(Map.of("VEXOR_MASQUE_POLICY", "direct"), command + config);
  }

  @Test
  void aRequiredProxyAllowsLoopback() {
    var environment = Map.of("VEXOR_MASQUE_POLICY", "require");
    assertNotRefused(environment, "stream ftp://127.0.0.1:1");
    assertNotRefused(environment, "shreds replay absent --to=localhost:1");
    assertNotRefused(environment, "localnet --nodes=0 --report-to=http://[::1]:1/");
  }

  @Test
  void theProxyOptionIsRequiredUnlessAPolicyIsSet() throws IOException {
    String run = "run --forward=a --masque-proxy-host=127.0.0.1";
    assertRefused("--forward to another host", Map.of(), run + " --proxy=127.0.0.1:1");
    assertNotRefused(Map.of(), run + " --enable-masque");
    assertNotRefused(Map.of(), run + " --proxy=127.0.0.1:1 --masque-policy=race");
    assertNotRefused(
        Map.of(), run + " --proxy=127.0.0.1:1 --config=" + write("[masque]\npolicy = 'direct'\n"));
  }

  @ParameterizedTest
  @CsvSource({
    "--ip-pool, ip_pool = ['10.99.0.0/24']",
    "--bound-udp, bound_udp = ['127.0.0.1']",
    "--stakes with the URL of another host, stakes = 'http://a_b'",
    "--report-to to another host, report_to = 'http://a_b'"
  })
  void refusesToBypassAnUpstreamProxy(String cause, String setting) throws IOException {
    String upstream = "--upstream=https://127.0.0.1:1";
    assertRefused(
        cause, Map.of(), "proxy " + upstream + " --config=" + write("[proxy]\n" + setting));
    Path file = write("[proxy]\nupstream = 'https://127.0.0.1:1'\n" + setting);
    assertRefused("", Map.of(), "config check " + file);
  }

  @Test
  void configCheckReportsACommandThatWouldBeRefused() throws IOException {
    Path file =
        write(
            "[masque]\nenabled = true\nproxy_host = 'localhost'\npolicy = 'require'\n[spy]\nseconds = 1");
    assertRefused("vexor spy", Map.of(), "config check " + file);
  }

  @Test
  void aRequiredProxyResolvesTheTargetsOfTpuSend() throws Exception {
    Path file = ProxyFiles.write(directory, "127.0.0.1:0", "[\"127.0.0.0/8\"]", "");
    ProxyConfig config = new ConfigReader(TomlTable.read(file)).read(ProxyConfig.class);
    HostResolver resolver =
        _ ->
            CompletableFuture.completedFuture(
                new Resolution.Addresses(List.of(InetAddress.ofLiteral("127.0.0.1"))));
    try (var target = new DatagramSocket(Endpoint.loopback(0).toSocketAddress());
        MasqueProxy proxy =
            MasqueProxy.start(
                ProxySetup.options(config),
                ProxySetup.settings(config, new CredentialLoader(Optional.empty())),
                resolver,
                AccessLog.NONE)) {
      CliRun run =
          CliRun.of(
              Map.of(),
              "tpu",
              "send",
              "--to=leader.invalid:" + target.getLocalPort(),
              "--wait=1",
              "--backend=udp",
              "--proxy=127.0.0.1:" + proxy.localAddress().getPort(),
              "--masque-policy=require",
              "--masque-ca=" + ProxyFiles.caCertificate(directory));
      // The name resolved, or the status would be 2; the target does not acknowledge.
      assertEquals(1, run.exitCode(), run::toString);
    }
  }
}
