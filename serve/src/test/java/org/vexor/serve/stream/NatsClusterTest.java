package org.vexor.serve.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.StreamRig.await;

import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.stream.nats.Broker;
import org.vexor.serve.stream.nats.NatsConfig;
import org.vexor.serve.stream.nats.NatsSession;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.rpc.StubRpc;

/// A NATS stream belongs to one Solana cluster.
final class NatsClusterTest extends NatsServerFixture {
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
        assertThrows(IOException.class, () -> connectAs(shredVersion, genesis, _ -> {})).toString();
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

  /// A subscriber stands in for the JetStream API of a newer server, in the domain `newer`.
  @Test
  void theLabelKeepsSettingsThatTheClientLibraryDoesNotKnow() throws Exception {
    startServerWithUsers(List.of(">"));
    var stream = new AtomicReference<>("{\"name\":\"vexor\",\"unknown_setting\":true}");
    String url = "nats://" + ADMIN_LOGIN + "127.0.0.1:" + port;
    var config =
        new NatsConfig(
            List.of(URI.create(url)),
            "vexor",
            Optional.empty(),
            Optional.empty(),
            Optional.of("newer"),
            1,
            Optional.empty());
    var session = new NatsSession(config, 1, Optional.empty());
    Connection api = Nats.connect(url);
    try {
      var _ =
          api.createDispatcher(
                  request -> {
                    if (request.getSubject().contains(".UPDATE.")) {
                      stream.set(new String(request.getData(), UTF_8));
                    }
                    String info =
                        "{\"config\":%s,\"state\":{},\"created\":\"2026-01-01T00:00:00Z\"}"
                            .formatted(stream.get());
                    api.publish(request.getReplyTo(), info.getBytes(UTF_8));
                  })
              .subscribe("$JS.newer.API.STREAM.*.vexor");
      api.flush(Duration.ofSeconds(30));
      session.connect();
      session.claim(true);
    } finally {
      session.disconnect();
      api.close();
    }
    String labeled = String.valueOf(stream.get());
    assertTrue(labeled.contains("[Solana cluster: shred version 1]"), labeled);
    assertTrue(labeled.contains("\"unknown_setting\":true"), labeled);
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
}
