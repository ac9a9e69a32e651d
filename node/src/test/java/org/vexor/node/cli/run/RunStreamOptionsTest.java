package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ChannelCredentials;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.packet.Endpoint;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.PingRequest;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocksMeta;
import org.vexor.proto.SubscribeRequestFilterEntry;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.EffectOf;

/// Tests the effect of the options of the gRPC and server-sent event streams.
final class RunStreamOptionsTest {
  private static final String TOKEN = "0123456789abcdef";

  @TempDir private Path directory;

  private static InetSocketAddress grpcAddress(RunningNode node) throws Exception {
    return Endpoint.parse(node.awaitLog("gRPC +https?://(\\S+)\\s")).toSocketAddress();
  }

  /// Sends a request that must be refused, and returns the code and description of the refusal.
  private static String refusal(GrpcClient client, SubscribeRequest.Builder request)
      throws Exception {
    return GrpcClient.describe(
        client
            .subscribe(GeyserGrpc.getSubscribeMethod(), request.build(), _ -> {})
            .get(30, TimeUnit.SECONDS));
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }

  @Test
  @EffectOf({"run --grpc", "run --grpc-cert", "run --grpc-key", "run --stream-tokens"})
  void servesGrpcOverTlsToClientsWithAToken() throws Exception {
    LocalAuthority.create(
            List.of("localhost"),
            List.of(InetAddress.getLoopbackAddress()),
            Instant.now(),
            new SecureRandom())
        .save(directory);
    ChannelCredentials tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(directory.resolve("ca.pem").toFile())
            .build();
    try (var node =
            RunningNode.start(
                "--grpc=0",
                "--grpc-cert=" + directory.resolve("cert.pem"),
                "--grpc-key=" + directory.resolve("key.pem"),
                "--stream-tokens="
                    + Files.writeString(directory.resolve("tokens"), "bot " + TOKEN + "\n"));
        var bot = new GrpcClient(grpcAddress(node), tls, Optional.of(TOKEN));
        var anonymous = new GrpcClient(grpcAddress(node), tls, Optional.empty())) {
      PingRequest ping = PingRequest.newBuilder().setCount(7).build();
      assertEquals(7, GeyserGrpc.newBlockingStub(bot.channel()).ping(ping).getCount());
      assertContains("UNAUTHENTICATED", refusal(anonymous, SubscribeRequest.newBuilder()));
    }
  }

  @Test
  @EffectOf({"run --stream-max-filters", "run --stream-max-accounts", "run --grpc-max-request"})
  void refusesRequestsBeyondTheLimits() throws Exception {
    var entries = SubscribeRequestFilterEntry.getDefaultInstance();
    var twoAccounts =
        SubscribeRequestFilterTransactions.newBuilder()
            .addAccountInclude(Keypair.generate().publicKey().toString())
            .addAccountInclude(Keypair.generate().publicKey().toString())
            .build();
    try (var node =
            RunningNode.start(
                "--grpc=0",
                "--stream-max-filters=1",
                "--stream-max-accounts=1",
                "--grpc-max-request=1");
        var client = new GrpcClient(grpcAddress(node))) {
      assertContains(
          "too many filters",
          refusal(
              client, SubscribeRequest.newBuilder().putEntry("a", entries).putEntry("b", entries)));
      assertContains(
          "too many accounts",
          refusal(client, SubscribeRequest.newBuilder().putTransactions("t", twoAccounts)));
      assertContains(
          Integer.toString(1 << 20),
          refusal(client, SubscribeRequest.newBuilder().putEntry("x".repeat(1 << 20), entries)));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @EffectOf({"run --grpc-meta", "run --no-grpc-compression"})
  void theGrpcFlagsChangeTheResponses(boolean isSet) throws Exception {
    // The name of the block meta filter shows that the client reconnects automatically.
    SubscribeRequest request =
        SubscribeRequest.newBuilder()
            .putTransactions("t", SubscribeRequestFilterTransactions.getDefaultInstance())
            .putBlocksMeta("__reconn", SubscribeRequestFilterBlocksMeta.getDefaultInstance())
            .setPing(SubscribeRequestPing.getDefaultInstance())
            .build();
    List<SubscribeUpdate> updates = new CopyOnWriteArrayList<>();
    try (var node =
            RunningNode.start(
                "--grpc=0", "--grpc-meta=" + isSet, "--no-grpc-compression=" + isSet);
        var client = new GrpcClient(grpcAddress(node))) {
      assertEquals(!isSet, compressesResponses(client));

      CompletableFuture<Status> end =
          client.subscribe(GeyserGrpc.getSubscribeMethod(), request, updates::add);
      node.await(() -> updates.stream().anyMatch(SubscribeUpdate::hasPong));
      node.receive(TowerBlocks.valid(100));
      node.await(() -> updates.stream().anyMatch(SubscribeUpdate::hasTransaction));
      assertEquals(
          isSet,
          updates.stream().anyMatch(each -> each.getTransaction().getTransaction().hasMeta()));

      node.stop();
      assertEquals(Status.Code.FAILED_PRECONDITION, end.get(30, TimeUnit.SECONDS).getCode());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @EffectOf("run --grpc-entries-ignore-gaps")
  void aShredStreamCallEndsAtAGapUnlessGapsAreIgnored(boolean isSet) throws Exception {
    List<Long> slots = new CopyOnWriteArrayList<>();
    try (var node = RunningNode.start("--grpc=0", "--grpc-entries-ignore-gaps=" + isSet);
        var client = new GrpcClient(grpcAddress(node))) {
      CompletableFuture<Status> end =
          client.subscribe(
              ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
              ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance(),
              entry -> slots.add(entry.getSlot()));
      node.await(() -> node.metric("streams", "subscribers") == 1);
      node.receive(TowerBlocks.unreadable(100));
      node.await(() -> node.metric("streams", "gaps") == 1);
      node.receive(TowerBlocks.valid(101));
      node.await(() -> end.isDone() || slots.contains(101L));
      assertEquals(isSet, slots.contains(101L));
    }
  }

  private static boolean compressesResponses(GrpcClient client) {
    var headers = new AtomicReference<>(new Metadata());
    var _ =
        GeyserGrpc.newBlockingStub(client.channel())
            .withCompression("gzip")
            .withInterceptors(
                MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()))
            .ping(PingRequest.getDefaultInstance());
    var encoding = Metadata.Key.of("grpc-encoding", Metadata.ASCII_STRING_MARSHALLER);
    return "gzip".equals(Objects.requireNonNull(headers.get()).get(encoding));
  }

  @Test
  @EffectOf({"run --sse", "run --sse-origin", "run --stream-max-subscribers"})
  void servesEventsToTheOriginUpToTheSubscriberLimit() throws Exception {
    HttpClient client = HttpClient.newHttpClient();
    try (var node =
        RunningNode.start(
            "--sse=0", "--sse-origin=https://app.example", "--stream-max-subscribers=1")) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(node.awaitLog("(http://\\S+/entries)")))
              .header("Origin", "https://app.example")
              .build();
      var first = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
      assertEquals(
          List.of("https://app.example"), first.headers().allValues("Access-Control-Allow-Origin"));
      assertEquals(
          429, client.send(request, HttpResponse.BodyHandlers.ofInputStream()).statusCode());
    } finally {
      client.shutdownNow();
    }
  }

  @Test
  @EffectOf("run --lookup-table-cache")
  void evictsLookupTablesBeyondTheCacheSize() throws Exception {
    writeSavedTables(200);
    try (var node =
        RunningNode.start("--sse=0", "--ledger=" + directory, "--lookup-table-cache=1")) {
      assertTrue(node.metric("Lookup tables", "evictions") > 0);
      long bytes = node.metric("Lookup tables", "bytes");
      assertTrue(bytes > 1_000_000 && bytes <= 1 << 20, () -> bytes + " bytes");
    }
  }

  /// Writes a cache file with finalized tables of 8 KiB.
  private void writeSavedTables(int count) throws IOException {
    var crc = new CRC32C();
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(new CheckedOutputStream(bytes, crc));
    out.writeBytes("VEXALT02");
    out.writeInt(RunningNode.SHRED_VERSION);
    out.writeInt(count);
    for (int table = 0; table < count; table++) {
      out.write(ByteBuffer.allocate(Pubkey.LENGTH).putInt(table).array());
      out.writeBoolean(true);
      out.writeShort(8192);
      out.write(new byte[8192]);
      out.writeInt((int) crc.getValue());
    }
    Files.write(directory.resolve("lookup-tables.cache"), bytes.toByteArray());
  }
}
