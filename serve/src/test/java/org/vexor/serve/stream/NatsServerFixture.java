package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.vexor.serve.stream.StreamRig.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.testkit.net.FreePorts;

/// Runs a real NATS server, and nodes that publish to it. The tests are skipped unless nats-server
/// is installed or named by `NATS_SERVER`.
abstract class NatsServerFixture {
  static final String ADMIN_LOGIN = "admin:secret@";

  @TempDir Path directory;
  final int port = FreePorts.reserve();
  private @Nullable Process server;

  void startServer(String extraSettings) throws IOException {
    Optional<Path> executable =
        Stream.concat(
                Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1)),
                Stream.of("/usr/sbin"))
            .map(
                each ->
                    Path.of(each)
                        .resolve(System.getenv().getOrDefault("NATS_SERVER", "nats-server")))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(executable.isPresent(), "nats-server is not installed");
    Path config =
        Files.writeString(
            directory.resolve("nats.conf"),
            "listen: \"127.0.0.1:%d\"\njetstream { store_dir: \"%s\", domain: hub }\n%s\n"
                .formatted(port, directory.resolve("store"), extraSettings));
    server =
        new ProcessBuilder(executable.orElseThrow().toString(), "-c", config.toString())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
            .start();
  }

  @AfterEach
  void killServer() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  NatsConfig config(String userInfo, Optional<Path> credentials) {
    return new NatsConfig(
        List.of(URI.create("nats://" + userInfo + "127.0.0.1:" + port)),
        "vexor",
        credentials,
        Optional.empty(),
        Optional.empty(),
        1,
        Optional.of(64L << 20));
  }

  StreamRig startNode(String name, NatsConfig config, boolean usesLedger) throws IOException {
    return new StreamRig(
        directory.resolve(name),
        StreamRig.config(
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            Optional.of(config),
            1 << 20),
        usesLedger);
  }

  StreamRig startNode(String name, boolean usesLedger) throws IOException {
    return startNode(name, config("", Optional.empty()), usesLedger);
  }

  /// Returns the messages of the JetStream stream as text: `SLOT` for a batch, `SLOT*` for a batch
  /// of a replacement block, and `STATUS:SLOT` for a status. Returns the exception's text if the
  /// stream cannot be read.
  String streamContents() {
    List<String> messages = new ArrayList<>();
    try {
      Connection connection = Nats.connect("nats://" + ADMIN_LOGIN + "127.0.0.1:" + port);
      try {
        JetStreamManagement streams = connection.jetStreamManagement();
        long lastSequence = streams.getStreamInfo("vexor").getStreamState().getLastSequence();
        for (long sequence = 1; sequence <= lastSequence; sequence++) {
          MessageInfo message = streams.getMessage("vexor", sequence);
          messages.add(
              "vexor.entries".equals(message.getSubject())
                  ? message.getHeaders().getFirst("Vexor-Slot")
                      + (message.getHeaders().containsKey("Vexor-Block") ? "*" : "")
                  : new String(message.getData(), StandardCharsets.US_ASCII)
                      .replaceAll(".*\"slot\":(\\d+),\"status\":\"(\\w+).*", "$2:$1"));
        }
      } finally {
        connection.close();
      }
      Thread.sleep(50);
    } catch (IOException | io.nats.client.JetStreamApiException | InterruptedException e) {
      // The server or the stream does not exist yet; the callers poll again.
      return e.toString();
    }
    return String.join(" ", messages);
  }

  void awaitStream(String text) {
    await(() -> streamContents().contains(text));
  }

  /// Starts a server with the users `admin`, `node` and `consumer`, and creates the stream with
  /// `allow_direct`, as the `nats` tool does.
  void startServerWithUsers(List<String> nodePermissions) throws Exception {
    startServer(
        """
        authorization { users: [{user: admin, password: secret},
          {user: node, password: n, permissions: {subscribe: "_INBOX.>", publish: ["%s"]}},
          {user: consumer, password: c, permissions: {subscribe: "_INBOX.>", publish: ["%s"]}}]}"""
            .formatted(
                String.join("\",\"", nodePermissions),
                String.join("\",\"", documentedPermissions("reference consumer"))));
    await(() -> streamContents().contains("stream not found"));
    Connection admin = Nats.connect("nats://" + ADMIN_LOGIN + "127.0.0.1:" + port);
    try {
      admin
          .jetStreamManagement()
          .addStream(
              StreamConfiguration.builder()
                  .name("vexor")
                  .subjects("vexor.>")
                  .allowDirect(true)
                  .build());
    } finally {
      admin.close();
    }
  }

  /// The subjects to which the manual lets a user publish.
  static List<String> documentedPermissions(String user) throws IOException {
    String row =
        Files.readAllLines(Path.of("../docs/nats.md")).stream()
            .filter(line -> line.startsWith("| " + user + " | `_INBOX"))
            .findFirst()
            .orElseThrow();
    return Pattern.compile("`([^`_]+)`")
        .matcher(row.split("\\|", -1)[3])
        .results()
        .map(match -> match.group(1))
        .toList();
  }
}
