package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.VexorProcess;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.serve.stream.nats.NatsCredentials;
import org.vexor.testkit.Await;
import org.vexor.testkit.EffectOf;

/// Tests the effect of the NATS options against a real server. The tests are skipped unless
/// nats-server is installed or named by `NATS_SERVER`.
final class RunNatsOptionsTest {
  @TempDir private Path directory;
  private @Nullable Process server;

  /// Starts a server with the JetStream domain `hub`, and waits until it accepts connections.
  private void startServer(String extraSettings) throws Exception {
    String name = System.getenv().getOrDefault("NATS_SERVER", "nats-server");
    Optional<Path> executable =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .map(each -> Path.of(each).resolve(name))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(executable.isPresent(), "nats-server is not installed");
    Path config =
        Files.writeString(
            directory.resolve("nats.conf"),
            """
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:-1"
            ports_file_dir: "%s"
            jetstream { store_dir: "%s", domain: hub }
            %s
            """
                .formatted(directory, directory.resolve("store"), extraSettings));
    Process process =
        new ProcessBuilder(executable.orElseThrow().toString(), "-c", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("nats.log").toFile())
            .start();
    server = process;
    Await.until(
        "nats-server to listen",
        () -> {
          assertTrue(process.isAlive(), Files.readString(directory.resolve("nats.log")));
          return !url("nats").isEmpty();
        });
  }

  /// A URL from the server's ports file; an empty string until the server has written that.
  private String url(String kind) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.ports")) {
      for (Path file : files) {
        return new ObjectMapper().readTree(Files.readString(file)).path(kind).path(0).asText();
      }
    }
    return "";
  }

  /// The configuration of the server's only stream; a missing node if there is none.
  private JsonNode streamConfig() {
    return assertDoesNotThrow(
        () -> {
          URI report = URI.create(url("monitoring") + "/jsz?streams=true&config=true");
          try (InputStream body = report.toURL().openStream()) {
            return new ObjectMapper()
                .readTree(body)
                .at("/account_details/0/stream_detail/0/config");
          }
        });
  }

  @AfterEach
  void stopServer() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  @Test
  @EffectOf({"run --nats", "run --nats-creds", "run --nats-stream", "run --nats-max-size"})
  void authenticatesAndCreatesTheStream() throws Exception {
    Path seed = Files.writeString(directory.resolve("user.nk"), "SU" + "A".repeat(56) + "\n");
    startServer(
        "authorization { users: [{nkey: %s}] }"
            .formatted(new String(new NatsCredentials(seed).getID())));
    try (var node =
        RunningNode.start(
            "--nats=" + url("nats"),
            "--nats-creds=" + seed,
            "--nats-stream=blocks",
            "--nats-max-size=3")) {
      node.await(() -> !streamConfig().isMissingNode());
      assertEquals("blocks", streamConfig().path("name").asText());
      assertEquals(3 << 20, streamConfig().path("max_bytes").asLong());
    }
  }

  /// The server accepts the defaults of both options.
  @ParameterizedTest
  @CsvSource({"--nats-replicas=3, replicas > 1 not supported", "--nats-domain=edge, no response"})
  @EffectOf({"run --nats-replicas", "run --nats-domain"})
  void theServerRefusesAStreamThatItCannotProvide(String option, String error) throws Exception {
    startServer("");
    try (var node = RunningNode.start("--nats=" + url("nats"), option)) {
      node.await(() -> node.row("nats").orElseThrow().reason().contains(error));
    }
  }

  /// The node is a process, because only the environment can make it trust the server.
  @Test
  @EffectOf({"run --nats-cert", "run --nats-key"})
  void presentsTheClientCertificate() throws Exception {
    LocalAuthority.create(
            List.of(), List.of(InetAddress.getLoopbackAddress()), Instant.now(), new SecureRandom())
        .save(directory);
    Path ca = directory.resolve("ca.pem");
    startServer(
        "tls { cert_file: \"%s\", key_file: \"%s\", ca_file: \"%s\", verify: true, timeout: 30 }"
            .formatted(directory.resolve("cert.pem"), directory.resolve("key.pem"), ca));
    // The CA's own certificate is the only one here that is valid for client authentication.
    try (var node =
        VexorProcess.startWithEnvironment(
            Map.of("SSL_CERT_FILE", ca.toString()),
            "run",
            "--shred-version=1",
            "--tvu-bind=127.0.0.1:0",
            "--backend=udp",
            "--status-socket=none",
            "--nats=" + url("nats"),
            "--nats-cert=" + ca,
            "--nats-key=" + directory.resolve("ca-key.pem"))) {
      String _ = node.awaitErr(line -> line.startsWith("TVU started"));
      node.await(() -> !streamConfig().isMissingNode());
    }
  }
}
