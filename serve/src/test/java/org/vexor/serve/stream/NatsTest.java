package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.examples.nats.Checkpoint;
import org.vexor.examples.nats.FinalizedBlockReader;
import org.vexor.examples.nats.NatsConsumer;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.nats.Broker;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.serve.stream.nats.NatsCredentials;
import org.vexor.serve.stream.nats.NatsSession;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.net.FreePorts;
import org.vexor.testkit.rpc.StubRpc;

/// Tests the NATS output against a real server. The tests are skipped unless nats-server is
/// installed or named by `NATS_SERVER`. The simulation tests cover more kinds of fault.
final class NatsTest {
  private static final String ADMIN_LOGIN = "admin:secret@";

  @TempDir private Path directory;
  private final int port = FreePorts.reserve();
  private @Nullable Process server;

  private void startServer(String extraSettings) throws IOException {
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

  private NatsConfig config(String userInfo, Optional<Path> credentials) {
    return new NatsConfig(
        List.of(URI.create("nats://" + userInfo + "127.0.0.1:" + port)),
        "vexor",
        credentials,
        Optional.empty(),
        Optional.empty(),
        1,
        Optional.of(64L << 20));
  }

  private StreamRig startNode(String name, NatsConfig config, boolean usesLedger)
      throws IOException {
    return new StreamRig(
        directory.resolve(name),
        StreamRig.config(
            GrpcConfig.of(StreamRig.ANY_PORT), Optional.empty(), Optional.of(config), 1 << 20),
        usesLedger);
  }

  private StreamRig startNode(String name, boolean usesLedger) throws IOException {
    return startNode(name, config("", Optional.empty()), usesLedger);
  }

  /// Returns the messages of the JetStream stream as text: `SLOT` for a batch, `SLOT*` for a batch
  /// of a replacement block, and `STATUS:SLOT` for a status. Returns the exception's text if the
  /// stream cannot be read.
  private String streamContents() {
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

  private void awaitStream(String text) {
    await(() -> streamContents().contains(text));
  }

  @Test
  void twoNodesPublishEachMessageOnceDespiteAnOutage() throws Exception {
    startServer("");
    try (var firstNode = startNode("one", true);
        var secondNode = startNode("other", false)) {
      for (int slot = 10; slot < 30; slot++) {
        firstNode.receiveAndFinalize(TestBlock.of(slot, slot - 1));
        secondNode.receiveAndFinalize(TestBlock.of(slot, slot - 1));
        if (slot == 15) {
          awaitStream("final:15");
          killServer();
        }
      }
      startServer("");
      awaitStream("final:29");
      await(() -> firstNode.metric("nats", "waiting") + secondNode.metric("nats", "waiting") == 0);
      List<String> messages = List.of(streamContents().split(" ", -1));
      for (int slot = 10; slot < 30; slot++) {
        assertEquals(
            List.of("" + slot, "" + slot, "" + slot, "complete:" + slot, "final:" + slot),
            messages.stream()
                .filter(Pattern.compile("(\\w+:)?" + slot).asMatchPredicate())
                .toList());
      }
    }
  }

  @Test
  void aBlockPublishedByAnotherNodeIsReplacedByTheFinalizedOne() throws Exception {
    startServer("");
    try (var nodeWithOtherBlock = startNode("loser", false)) {
      // Only the first two FEC sets: the block's header and its first batch.
      nodeWithOtherBlock.receive(
          TestBlock.of(10, 9, List.of(), TestBlock.transfers(1)).shreds().subList(0, 64));
      // A substring would also match the error "stream not found [10059]".
      await(() -> List.of(streamContents().split(" ", -1)).contains("10"));
    }
    try (var nodeWithFinalizedBlock = startNode("winner", false)) {
      nodeWithFinalizedBlock.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("replaced:10 10* 10* 10* complete:10 final:10");
    }
  }

  @Test
  void anOversizedBatchCausesAGapOnlyForItsSlot() throws Exception {
    startServer("max_payload: 8192");
    try (var node = startNode("node", true)) {
      List.of(TestBlock.of(9, 8), TestBlock.large(10, 1, 100), TestBlock.of(11, 10))
          .forEach(node::receiveAndFinalize);
      awaitStream("final:11");
      String contents = streamContents();
      assertTrue(contents.contains("gap:10") && !contents.contains("complete:10"), contents);
      assertEquals(1, node.metric("nats", "lost_slots"));
      await(() -> node.componentStatus("nats").state() == ComponentStatus.State.DEGRADED);
    }
  }

  @Test
  void blocksStoredDuringAnOutageArePublishedAfterARestart() throws Exception {
    try (var node = startNode("node", true)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
    }
    startServer("");
    try (var _ = startNode("node", true)) {
      awaitStream("10 10 10 complete:10 final:10");
    }
  }

  @Test
  void aDeletedStreamWithASizeLimitContinuesAfterAGap() throws Exception {
    startServer("");
    try (var node = startNode("node", true)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("final:10");
      Connection admin = Nats.connect("nats://127.0.0.1:" + port);
      assertTrue(admin.jetStreamManagement().deleteStream("vexor"));
      admin.close();
      node.receiveAndFinalize(TestBlock.of(11, 10));
      await(() -> streamContents().matches("gap:10 .*final:11"));
    }
  }

  @Test
  void anNKeyWithTheDocumentedPermissionsPublishesToADomain() throws Exception {
    Path seedFile = Files.writeString(directory.resolve("user.nk"), "SU" + "A".repeat(56) + "\n");
    startServer(
        """
        authorization { users: [{user: admin, password: secret}, {nkey: %s, permissions: {
          subscribe: "_INBOX.>",
          publish: ["vexor.>", "$JS.API.STREAM.*.vexor", "$JS.API.STREAM.MSG.GET.vexor",
            "$JS.API.CONSUMER.CREATE.vexor", "$JS.API.CONSUMER.MSG.NEXT.vexor.*"]}}]}"""
            .formatted(new String(new NatsCredentials(seedFile).getID())));
    NatsConfig configWithoutDomain = config("", Optional.of(seedFile));
    var config =
        new NatsConfig(
            configWithoutDomain.servers(),
            "vexor",
            Optional.of(seedFile),
            Optional.empty(),
            Optional.of("hub"),
            1,
            configWithoutDomain.maxBytes());
    try (var node = startNode("node", config, true)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("final:10");
    }
  }

  /// Starts a server with the users `admin`, `node` and `consumer`, and creates the stream with
  /// `allow_direct`, as the `nats` tool does.
  private void startServerWithUsers(List<String> nodePermissions) throws Exception {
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

  private void connectAs(int shredVersion, int genesis) throws Exception {
    connectAs(shredVersion, genesis, session -> session.claim(true));
  }

  private interface SessionCall {
    void call(NatsSession session) throws Exception;
  }

  /// Connects as the user `node` of a cluster, makes a call, and disconnects.
  ///
  /// @param genesis the first byte of the genesis hash; 0 for a node without an RPC node
  private void connectAs(int shredVersion, int genesis, SessionCall call) throws Exception {
    try (var rpc = new StubRpc(Pubkey.ZERO.toString());
        var client = new RpcClient(rpc.url(), Duration.ofSeconds(30))) {
      rpc.stub("getGenesisHash", _ -> "\"" + genesisHash(genesis) + "\"");
      var session =
          new NatsSession(
              config("node:n@", Optional.empty()),
              shredVersion,
              Optional.of(new ClusterRpc(client)).filter(_ -> genesis > 0));
      try {
        session.connect();
        call.call(session);
      } finally {
        session.disconnect();
      }
    }
  }

  private static Hash genesisHash(int firstByte) {
    return Hash.of(Arrays.copyOf(new byte[] {(byte) firstByte}, Hash.LENGTH));
  }

  private void assertRefused(int shredVersion, int genesis) {
    String message =
        assertThrows(IOException.class, () -> connectAs(shredVersion, genesis, _ -> {}))
            .getMessage();
    assertTrue(message.endsWith("set another --nats-stream, or delete the stream"), message);
  }

  private interface AdminCall<T> {
    T call(JetStreamManagement streams) throws Exception;
  }

  private <T> T asAdmin(AdminCall<T> call) throws Exception {
    Connection admin = Nats.connect("nats://" + ADMIN_LOGIN + "127.0.0.1:" + port);
    try {
      return call.call(admin.jetStreamManagement());
    } finally {
      admin.close();
    }
  }

  @Test
  void aStreamBelongsToOneClusterAcrossItsRestarts() throws Exception {
    startServerWithUsers(documentedPermissions("node"));
    boolean _ = asAdmin(streams -> streams.deleteStream("vexor"));
    connectAs(1, 0);
    assertRefused(2, 0);
    assertRefused(2, 1);
    connectAs(1, 1);
    connectAs(1, 0);
    assertRefused(1, 2);
    connectAs(2, 1);
    connectAs(2, 0);
    assertRefused(1, 0);
  }

  @Test
  void aStartWithWrongSettingsDoesNotKeepTheCorrectedOneOut() throws Exception {
    startServerWithUsers(documentedPermissions("node"));
    connectAs(2, 2, _ -> {});
    boolean _ = asAdmin(streams -> streams.deleteStream("vexor"));
    connectAs(2, 2, _ -> {});
    connectAs(1, 2, session -> session.claim(false));
    assertRefused(2, 0);
    connectAs(1, 1);
    connectAs(2, 1, _ -> {});
    connectAs(1, 0);
  }

  @Test
  void aNodeThatConnectedBeforeAnotherClusterLabeledTheStreamPublishesNothing() throws Exception {
    startServerWithUsers(documentedPermissions("node"));
    connectAs(
        65_000,
        0,
        session -> {
          try (var node = startNode("node", config("node:n@", Optional.empty()), false)) {
            node.receiveAndFinalize(TestBlock.of(10, 9));
            awaitStream("final:10");
          }
          var gap = new Broker.Message("vexor.slots", "gap", Map.of(), new byte[1]);
          assertThrows(IOException.class, () -> session.publish(List.of(gap)));
          assertThrows(IOException.class, () -> session.claim(true));
        });
    assertTrue(streamContents().endsWith("final:10"), streamContents());
  }

  @Test
  void adoptsAStreamWithItsMessagesAndSettings() throws Exception {
    startServerWithUsers(documentedPermissions("node"));
    StreamConfiguration before =
        asAdmin(
            streams -> {
              var _ = streams.jetStream().publish("vexor.slots", new byte[1]);
              var created = streams.getStreamInfo("vexor").getConfiguration();
              return streams
                  .updateStream(
                      StreamConfiguration.builder(created)
                          .description("Ours.")
                          .maxBytes(1 << 20)
                          .denyPurge(true)
                          .build())
                  .getConfiguration();
            });
    connectAs(1, 1);
    assertRefused(2, 2);

    var after = asAdmin(streams -> streams.getStreamInfo("vexor"));
    assertEquals(1, after.getStreamState().getMsgCount());
    String description =
        "Ours. [Solana cluster: shred version 1, genesis hash %s]".formatted(genesisHash(1));
    assertEquals(
        StreamConfiguration.builder(before).description(description).build().toJson(),
        after.getConfiguration().toJson());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ofTwoClustersThatStartAtOnceOneGetsTheStream(boolean exists) throws Exception {
    startServerWithUsers(documentedPermissions("node"));
    if (!exists) {
      boolean _ = asAdmin(streams -> streams.deleteStream("vexor"));
    }
    try (var threads = Executors.newFixedThreadPool(2)) {
      List<Callable<Integer>> starts = new ArrayList<>();
      for (int version : List.of(1, 2)) {
        starts.add(
            () -> {
              connectAs(version, 0);
              return version;
            });
      }
      List<Integer> owners =
          threads.invokeAll(starts).stream()
              .filter(start -> start.state() == Future.State.SUCCESS)
              .map(Future::resultNow)
              .toList();
      assertEquals(1, owners.size());
      assertRefused(3 - owners.getFirst(), 0);
    }
  }

  @Test
  void refusesAStreamThatAnotherClusterTookDuringAnOutage() throws Exception {
    startServer("");
    try (var node = startNode("node", true)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("final:10");
      var _ =
          asAdmin(
              streams ->
                  streams.updateStream(
                      StreamConfiguration.builder(streams.getStreamInfo("vexor").getConfiguration())
                          .description("[Solana cluster: shred version 65000]")
                          .build()));
      killServer();
      startServer("");
      node.receiveAndFinalize(TestBlock.of(11, 10));
      await(() -> node.componentStatus("nats").reason().contains("--nats-stream"));
      assertTrue(streamContents().endsWith("final:10"), streamContents());
    }
  }

  /// The subjects to which the manual lets a user publish.
  private static List<String> documentedPermissions(String user) throws IOException {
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

  @Test
  void theReferenceConsumerGetsFinalizedBlocksAndGapsWithTheDocumentedPermissions()
      throws Exception {
    startServerWithUsers(documentedPermissions("node"));
    NatsConfig config = config("node:n@", Optional.empty());
    try (var node = startNode("first", config, false)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      node.receive(TestBlock.of(11, 10, List.of(), TestBlock.transfers(1)).shreds());
      awaitStream("complete:11");
    }
    try (var node = startNode("second", config, false)) {
      node.receiveAndFinalize(TestBlock.of(11, 10));
      awaitStream("replaced:11 11* 11* 11* complete:11 final:11");
      assertEquals(ComponentStatus.State.READY, node.componentStatus("nats").state());
    }
    try (var node = startNode("third", config, false)) {
      node.receiveAndFinalize(TestBlock.of(16, 14, TestBlock.transfers(2), TestBlock.transfers(3)));
      awaitStream("final:16");
    }
    BlockingQueue<String> received = new LinkedBlockingQueue<>();
    var listener =
        new FinalizedBlockReader.Listener() {
          @Override
          public void onBlock(FinalizedBlockReader.Block block, Checkpoint checkpoint) {
            received.add(block.slot() + " with " + block.batches().size());
          }

          @Override
          public void onGap(long firstSlot, long lastSlot, Checkpoint checkpoint) {
            received.add("gap " + firstSlot + "-" + lastSlot);
          }
        };
    try (var executor = Executors.newSingleThreadExecutor()) {
      Future<?> consumer =
          executor.submit(
              () -> {
                NatsConsumer.consume(
                    "nats://consumer:c@127.0.0.1:" + port, "vexor", Checkpoint.at(11), listener);
                return null;
              });
      try {
        await(() -> received.size() >= 3 || consumer.isDone());
        assertEquals(
            List.of("11 with 3", "gap 12-14", "16 with 2"),
            List.copyOf(received),
            consumer::toString);
      } finally {
        consumer.cancel(true);
      }
    }
  }

  @Test
  void withoutConsumerPermissionsTheNodeIsDegradedAndStillReportsGaps() throws Exception {
    startServerWithUsers(
        List.of("vexor.>", "$JS.API.STREAM.*.vexor", "$JS.API.STREAM.MSG.GET.vexor"));
    for (int slot : List.of(10, 15)) {
      try (var node = startNode("node" + slot, config("node:n@", Optional.empty()), false)) {
        node.receiveAndFinalize(TestBlock.of(slot, slot - 1));
        awaitStream("final:" + slot);
        assertEquals(ComponentStatus.State.DEGRADED, node.componentStatus("nats").state());
        assertTrue(node.componentStatus("nats").reason().contains("CONSUMER.CREATE"));
      }
    }
    awaitStream("final:10 gap:14 15");
  }

  @Test
  void followsMoreMessagesThanOnePullRequestCovers() throws Exception {
    startServer("");
    try (var node = startNode("node", false)) {
      node.receiveAndFinalize(TestBlock.of(10, 9));
      awaitStream("final:10");
      Connection other = Nats.connect("nats://127.0.0.1:" + port);
      try {
        for (int i = 0; i < 10_000; i++) {
          other.publish("vexor.other", new byte[1]);
        }
        var _ = other.jetStream().publish("vexor.other", new byte[1]);
      } finally {
        other.close();
      }
      node.receiveAndFinalize(TestBlock.of(11, 10));
      await(
          () -> {
            assertEquals(ComponentStatus.State.READY, node.componentStatus("nats").state());
            return node.metric("nats", "published") == 10;
          });
    }
  }

  @Test
  void theStatusShowsTheServerErrorButNotThePassword() throws Exception {
    startServer(
        "authorization { users: [{user: u, password: hidden, permissions: {publish: \"vexor.>\"}}] }");
    try (var node = startNode("node", config("u:hidden@", Optional.empty()), false)) {
      await(() -> node.componentStatus("nats").reason().contains("Permissions Violation"));
      assertTrue(node.componentStatus("nats").action().contains("permissions"));
      assertFalse(node.componentStatus("nats").toString().contains("hidden"));
    }
  }
}
