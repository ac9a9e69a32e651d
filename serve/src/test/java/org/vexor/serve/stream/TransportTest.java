package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GetSlotRequest;
import org.vexor.proto.GetVersionRequest;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.IsBlockhashValidRequest;
import org.vexor.proto.PingRequest;
import org.vexor.proto.SubscribeReplayInfoRequest;
import org.vexor.proto.SubscribeRequestFilterEntry;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.grpc.GrpcServer;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.rpc.StubRpc;

/// Tests the stream ports: TLS, token authentication, limits, health checks, reflection and the
/// unary gRPC methods.
final class TransportTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir private Path directory;

  @Test
  void tokensAreRequiredLimitedAndRevocable() throws Exception {
    Path tokenFile =
        Files.writeString(
            directory.resolve("tokens"),
            "# clients\nbot " + TOKEN + " subscribers=2 filters=3 accounts=0\n");
    var subscribeMethod = GeyserGrpc.getSubscribeMethod();
    try (var rig =
            new StreamRig(
                directory,
                StreamRig.grpcConfig(StreamRig.ANY_PORT),
                Optional.of(tokenFile),
                TestResolvers.offline(),
                Optional.empty());
        var botClient =
            new GrpcClient(
                rig.address(), InsecureChannelCredentials.create(), Optional.of(TOKEN))) {
      rig.subscribe(all()).assertEnds(Status.Code.UNAUTHENTICATED, "x-token");
      assertEquals(401, rig.events("?token=wrong").statusCode());
      rig.call(
              botClient,
              subscribeMethod,
              all().putEntry("e", SubscribeRequestFilterEntry.getDefaultInstance()).build())
          .assertEnds(Status.Code.INVALID_ARGUMENT, "filters: this token's limit is 3");
      rig.call(
              botClient,
              subscribeMethod,
              all()
                  .putTransactions(
                      "t",
                      SubscribeRequestFilterTransactions.newBuilder()
                          .addAccountInclude(Pubkey.ZERO.toString())
                          .build())
                  .build())
          .assertEnds(Status.Code.INVALID_ARGUMENT, "too many accounts");
      var events = rig.events("?token=" + TOKEN, "Origin", "https://app.example");
      assertEquals(
          List.of("https://app.example"),
          events.headers().allValues("Access-Control-Allow-Origin"));
      await(() -> rig.metric("subscribers") == 1);
      var call = rig.call(botClient, subscribeMethod, all().build());
      rig.call(botClient, subscribeMethod, all().build())
          .assertEnds(Status.Code.RESOURCE_EXHAUSTED, "too many subscribers");
      var refused =
          rig.events("", "Authorization", "Bearer " + TOKEN, "Origin", "https://other.example");
      assertEquals(429, refused.statusCode());
      assertEquals(List.of(), refused.headers().allValues("Access-Control-Allow-Origin"));
      assertEquals(
          List.of("bot SSE 127.0.0.1", "bot gRPC Subscribe 127.0.0.1"),
          rig.streams.outputs.access.subscribers().stream()
              .map(
                  each ->
                      String.join(
                          " ",
                          each.tokenName(),
                          each.protocol(),
                          each.address().replaceFirst(":\\d+", "")))
              .sorted()
              .toList());

      Files.writeString(tokenFile, "");
      call.assertEnds(Status.Code.UNAUTHENTICATED, "revoked");
      await(() -> rig.metric("subscribers") == 0);
      assertEquals(2, rig.metric("token bot", "disconnects_refused"));
      assertEquals(2, rig.metric("token bot", "disconnects_revoked"));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {TOKEN, "a short", "a " + TOKEN + " calls=1", "a " + TOKEN + "\nb " + TOKEN})
  void anInvalidTokenFileIsRefusedWithoutQuotingIt(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("tokens"), text);
    String message =
        String.valueOf(
            assertThrows(
                    IOException.class,
                    () -> new AccessControl(Optional.of(file), StreamLimits.DEFAULT))
                .getMessage());
    assertTrue(message.contains("line ") && !message.contains(TOKEN), message);
  }

  @Test
  void aNewCertificateIsServedWithoutARestart() throws Exception {
    ChannelCredentials firstCredentials = issueCertificate();
    var tls = new GrpcConfig.Tls(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    try (var rig =
        new StreamRig(
            directory,
            new GrpcConfig(StreamRig.ANY_PORT, Optional.of(tls), 1 << 20, false, true, false),
            Optional.empty(),
            TestResolvers.offline(),
            Optional.empty())) {
      assertTrue(connects(rig, firstCredentials));
      assertFalse(connects(rig, InsecureChannelCredentials.create()));
      ChannelCredentials secondCredentials = issueCertificate();
      await(() -> connects(rig, secondCredentials));
      assertFalse(connects(rig, firstCredentials));
    }
  }

  @Test
  void reportsAnExpiredCertificateUntilItIsReplaced() throws Exception {
    Instant issued = Instant.now().minus(Duration.ofDays(821));
    LocalAuthority.create(Set.of("localhost"), Set.of(), issued, new SecureRandom())
        .save(directory);
    var tls = new GrpcConfig.Tls(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (var server =
        new GrpcServer(
            new GrpcConfig(StreamRig.ANY_PORT, Optional.of(tls), 1 << 20, false, true, false),
            loops,
            new AccessControl(Optional.empty(), StreamLimits.DEFAULT),
            1,
            List.of())) {
      assertEquals("renew --grpc-cert", server.certificateProblem().orElseThrow().action());
      assertEquals(State.DEGRADED, server.certificateStatus().getFirst().state());
      var _ = issueCertificate();
      server.reloadCertificate();
      assertEquals(Optional.empty(), server.certificateProblem());
      assertEquals(State.READY, server.certificateStatus().getFirst().state());
    } finally {
      var _ = loops.shutdownGracefully();
    }
  }

  /// Writes a new CA, server certificate and key to the test directory, and returns client
  /// credentials that trust only that CA.
  private ChannelCredentials issueCertificate() throws IOException {
    LocalAuthority.create(
            Set.of("localhost"),
            Set.of(InetAddress.getLoopbackAddress()),
            Instant.now(),
            new SecureRandom())
        .save(directory);
    return TlsChannelCredentials.newBuilder()
        .trustManager(directory.resolve("ca.pem").toFile())
        .build();
  }

  private static boolean connects(StreamRig rig, ChannelCredentials credentials) {
    try (var client = new GrpcClient(rig.address(), credentials, Optional.empty())) {
      return client
          .subscribe(GeyserGrpc.getPingMethod(), PingRequest.getDefaultInstance(), _ -> {})
          .join()
          .isOk();
    }
  }

  @Test
  @SuppressWarnings("deprecation") // for the v1alpha reflection API
  void healthFollowsReadinessAndReflectionHasTheSchema() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var healthUpdates =
          HealthGrpc.newBlockingStub(rig.client.channel())
              .watch(HealthCheckRequest.newBuilder().setService("geyser.Geyser").build());
      assertEquals(ServingStatus.NOT_SERVING, healthUpdates.next().getStatus());
      var call = rig.subscribe(all());
      rig.receive(TestBlock.of(9, 8).shreds());
      call.until(SubscribeUpdate::hasBlockMeta);
      rig.streams.setReady(true);
      assertEquals(ServingStatus.SERVING, healthUpdates.next().getStatus());
      rig.call(
              rig.client,
              HealthGrpc.getCheckMethod(),
              HealthCheckRequest.newBuilder().setService("other").build())
          .assertEnds(Status.Code.NOT_FOUND, "other");
      var schemaCall =
          rig.call(
              rig.client,
              ServerReflectionGrpc.getServerReflectionInfoMethod(),
              ServerReflectionRequest.newBuilder()
                  .setFileContainingSymbol("geyser.Geyser")
                  .build());
      assertEquals(
          3,
          schemaCall
              .until(_ -> true)
              .getLast()
              .getFileDescriptorResponse()
              .getFileDescriptorProtoCount());
      var listServicesCall =
          rig.call(
              rig.client,
              io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServerReflectionInfoMethod(),
              io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder()
                  .setListServices("")
                  .build());
      assertTrue(listServicesCall.until(_ -> true).toString().contains("geyser.Geyser"));
    }
  }

  @Test
  void oversizedAndMalformedRequestsAreRefused() throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.subscribe(
              all().putEntry("x".repeat(5 << 20), SubscribeRequestFilterEntry.getDefaultInstance()))
          .assertEnds(Status.Code.INVALID_ARGUMENT, "4194304");
      // Field 3 is the map of transaction filters, and the single byte 0xff is not a valid map
      // entry.
      var malformedField =
          UnknownFieldSet.Field.newBuilder()
              .addLengthDelimited(ByteString.copyFrom(new byte[] {-1}))
              .build();
      rig.subscribe(
              all()
                  .setUnknownFields(
                      UnknownFieldSet.newBuilder().addField(3, malformedField).build()))
          .assertEnds(Status.Code.INVALID_ARGUMENT, "protobuf");
    }
  }

  @Test
  void unaryMethodsUseTheChainAndTheRpcNode() throws Exception {
    try (var stub = new StubRpc(Pubkey.ZERO.toString());
        var rpc = new RpcClient(stub.url(), Duration.ofSeconds(30));
        var rig =
            new StreamRig(
                directory,
                StreamRig.grpcConfig(StreamRig.ANY_PORT),
                Optional.empty(),
                TestResolvers.offline(),
                Optional.of(new ClusterRpc(rpc)))) {
      var geyser = GeyserGrpc.newBlockingStub(rig.client.channel());
      var finalizedSlotRequest =
          GetSlotRequest.newBuilder().setCommitment(CommitmentLevel.FINALIZED).build();
      rig.call(rig.client, GeyserGrpc.getGetSlotMethod(), finalizedSlotRequest)
          .assertEnds(Status.Code.UNAVAILABLE, "finalized");
      rig.receiveAndFinalize(TestBlock.of(10, 9));
      rig.receive(TestBlock.of(11, 10).shreds());
      await(
          () ->
              geyser.getSlot(GetSlotRequest.getDefaultInstance()).getSlot() == 11
                  && rig.ledger.content().finality().last().isPresent());
      assertEquals(10, geyser.getSlot(finalizedSlotRequest).getSlot());
      assertEquals(
          10,
          geyser
              .subscribeReplayInfo(SubscribeReplayInfoRequest.getDefaultInstance())
              .getFirstAvailable());
      String version = geyser.getVersion(GetVersionRequest.getDefaultInstance()).getVersion();
      assertTrue(version.contains("\"version\":\"14.0.0\",\"proto\":\"14.0.0\""), version);
      assertEquals(7, geyser.ping(PingRequest.newBuilder().setCount(7).build()).getCount());
      assertTrue(
          geyser
              .isBlockhashValid(
                  IsBlockhashValidRequest.newBuilder().setBlockhash(Hash.ZERO.toString()).build())
              .getValid());
      // Make more concurrent calls than the server forwards to the RPC node at once. All must
      // succeed.
      var callResults =
          IntStream.range(0, 64)
              .mapToObj(
                  i ->
                      rig.client.subscribe(
                          GeyserGrpc.getIsBlockhashValidMethod(),
                          IsBlockhashValidRequest.newBuilder()
                              .setBlockhash(TestBlock.key(i % 32).toString())
                              .build(),
                          _ -> {}))
              .toList();
      callResults.forEach(
          finalStatus -> assertEquals(Status.Code.OK, finalStatus.join().getCode()));
    }
  }
}
