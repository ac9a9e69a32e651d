package org.vexor.node.cli.common;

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
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.config.TomlTable;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.resolve.HostResolver;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.node.cli.CliRun;
import org.vexor.packet.Endpoint;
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
        String.valueOf(assertThrows(UserException.class, options::aggregator).getMessage());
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

  /// Each command fails after its warning, because an argument is invalid.
  @Test
  void warnsOfBypassingARequiredProxy() throws IOException {
    Path file = Files.writeString(directory.resolve("a.toml"), "[masque]\npolicy = \"require\"\n");
    for (String command :
        List.of(
            "spy",
            "gossip serve --listen=a --shred-version=0",
            "stream a",
            "shreds replay absent --to=a",
            "localnet --nodes=1 --report-to=a")) {
      String err = CliRun.of(Map.of(), (command + " --config=" + file).split(" ", -1)).err();
      assertTrue(err.contains("bypasses that proxy"), command + ": " + err);
    }
    String variable = "VEXOR_MASQUE_POLICY";
    assertTrue(CliRun.of(Map.of(variable, "require"), "spy").err().contains("bypasses"));
    assertFalse(
        CliRun.of(Map.of(variable, "race"), "spy", "--config=" + file).err().contains("bypasses"));
  }

  @Test
  void aRequiredProxyResolvesTheTargetsOfTpuSend() throws Exception {
    Path file = ProxyFiles.write(directory, "127.0.0.1:0", "[\"127.0.0.0/8\"]", "");
    ProxyConfig config = ProxyConfig.of(TomlTable.read(file).table("proxy"));
    HostResolver resolver =
        _ ->
            CompletableFuture.completedFuture(
                new Resolution.Addresses(List.of(InetAddress.ofLiteral("127.0.0.1"))));
    try (var target = new DatagramSocket(Endpoint.loopback(0).toSocketAddress());
        MasqueProxy proxy =
            MasqueProxy.start(
                ProxySetup.options(config),
                ProxySetup.settings(config),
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
