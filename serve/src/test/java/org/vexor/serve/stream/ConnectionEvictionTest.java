package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.base.MemoryBudget;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.PingRequest;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.grpc.GrpcClient;

/// Tests the stream ports at their connection limit.
final class ConnectionEvictionTest {
  private static final String TOKEN = "0123456789abcdef0123456789abcdef";
  private static final int LIMIT =
      StreamLimits.DEFAULT.subscribers() + MemoryBudget.STREAM_SPARE_CONNECTIONS.limit();

  private final List<AutoCloseable> closeables = new ArrayList<>();
  @TempDir private Path directory;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : closeables.reversed()) {
      each.close();
    }
  }

  private StreamRig start() throws Exception {
    Path tokens = Files.writeString(directory.resolve("tokens"), "customer " + TOKEN);
    var config =
        StreamRig.config(
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.of(tokens),
            Optional.empty(),
            1 << 20);
    var rig = new StreamRig(directory, config, false);
    closeables.add(rig);
    return rig;
  }

  private GrpcClient client(StreamRig rig, String token) {
    var client =
        new GrpcClient(rig.address(), InsecureChannelCredentials.create(), Optional.of(token));
    closeables.add(client);
    return client;
  }

  private static Status.Code ping(GrpcClient client) {
    return client
        .subscribe(GeyserGrpc.getPingMethod(), PingRequest.getDefaultInstance(), _ -> {})
        .join()
        .getCode();
  }

  private void leak(InetSocketAddress address) throws Exception {
    for (int i = 0; i < LIMIT; i++) {
      closeables.add(new Socket(address.getAddress(), address.getPort()));
    }
  }

  @Test
  void leakedConnectionsGiveWayToGrpcCalls() throws Exception {
    StreamRig rig = start();
    var subscription =
        rig.call(client(rig, TOKEN), GeyserGrpc.getSubscribeMethod(), StreamRig.all().build());
    leak(rig.address());
    for (int i = 0; i < 5; i++) {
      assertEquals(Status.Code.UNAUTHENTICATED, ping(client(rig, "revoked")));
    }
    assertEquals(Status.Code.OK, ping(client(rig, TOKEN)));
    assertTrue(rig.metric("evicted_connections") > 0);
    assertEquals(1, rig.metric("subscribers"));
    assertFalse(subscription.finalStatus().isDone());
  }

  @Test
  void leakedConnectionsGiveWayToEventStreams() throws Exception {
    StreamRig rig = start();
    Stream<String> first = rig.events("", "x-token", TOKEN).body();
    leak(rig.streams.sseAddress().orElseThrow());
    var second = rig.events("", "x-token", TOKEN);
    assertEquals(200, second.statusCode());
    assertEquals(2, rig.metric("evicted_connections") + rig.metric("refused_connections"));
    assertEquals(2, rig.metric("subscribers"));
    first.close();
    second.body().close();
  }
}
