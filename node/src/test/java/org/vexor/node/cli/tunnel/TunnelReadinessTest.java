package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.FreePorts;

/// Tests `/readyz` and `vexor status --check` of idle tunnels.
final class TunnelReadinessTest {
  @TempDir private Path directory;
  private final int httpPort = FreePorts.reserve();

  private RunningCommand start(RunningProxy proxy, String mode, String... options) {
    RunningCommand tunnel =
        RunningCommand.start(
            "tunnel",
            mode,
            "--proxy=" + proxy.address(),
            "--ca=" + proxy.ca(),
            "--http-versions=3",
            "--listen=127.0.0.1:0",
            "--metrics=" + httpPort,
            "--status-socket=" + directory.resolve("s"),
            List.of(options));
    tunnel.awaitErr("/metrics");
    return tunnel;
  }

  /// Returns the status code and the body.
  private String get(String path) throws IOException {
    var connection =
        (HttpURLConnection)
            URI.create("http://127.0.0.1:" + httpPort + path).toURL().openConnection();
    int status = connection.getResponseCode();
    try (InputStream in =
        status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
      return status + " " + new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private CliRun check() {
    return CliRun.of("status", "--check", "--socket", directory.resolve("s").toString());
  }

  @Test
  void isNotReadyIfItsOnlyTargetIsDenied() throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, "");
        var tunnel = start(proxy, "udp", "--target=[::1]:9")) {
      Await.until(tunnel::toString, () -> get("/readyz").matches("(?s)503 .*ip_prohibited.*"));
      CliRun check = check();
      assertEquals(1, check.exitCode());
      assertTrue(check.out().contains("--allow"), check.out());
    }
  }

  @Test
  void staysReadyWithAClientCertificateThatExpiresSoon() throws Exception {
    Instant issued = Instant.now().minus(Duration.ofDays(815));
    LocalAuthority.create(List.of("client"), List.of(), issued, new SecureRandom()).save(directory);
    try (var proxy = RunningProxy.selfSigned(directory, "");
        var tunnel =
            start(
                proxy,
                "socks",
                "--cert=" + directory.resolve("cert.pem"),
                "--key=" + directory.resolve("key.pem"))) {
      Await.until(tunnel::toString, () -> get("/readyz").startsWith("200 "));
      String metrics = get("/metrics");
      assertTrue(
          metrics.contains("vexor_component_state{component=\"certificate\",state=\"degraded\"} 1"),
          metrics);
      assertTrue(metrics.contains("\nvexor_component_certificate_remaining_seconds 4"), metrics);
      assertEquals(1, check().exitCode());
    }
  }
}
