package org.vexor.node.cli.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import com.google.protobuf.Timestamp;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.InstructionFilter;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.FreePorts;

/// The options of `vexor stream`, against a server that sends one slot update and ends the call.
final class StreamOptionsTest implements GeyserGrpc.AsyncService, ServerInterceptor {
  private final CompletableFuture<SubscribeDeshredRequest> request = new CompletableFuture<>();
  private volatile String token = "";

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    token =
        String.valueOf(headers.get(Metadata.Key.of("x-token", Metadata.ASCII_STRING_MARSHALLER)));
    return next.startCall(call, headers);
  }

  @Override
  public StreamObserver<SubscribeDeshredRequest> subscribeDeshred(
      StreamObserver<SubscribeUpdateDeshred> updates) {
    return new StreamObserver<>() {
      @Override
      public void onNext(SubscribeDeshredRequest received) {
        request.complete(received);
        updates.onNext(
            SubscribeUpdateDeshred.newBuilder()
                .setCreatedAt(Timestamp.newBuilder().setSeconds(1_800_000_000).setNanos(5_000_000))
                .setSlot(
                    SubscribeUpdateSlot.newBuilder()
                        .setSlot(7)
                        .setStatus(SlotStatus.SLOT_COMPLETED))
                .build());
        updates.onCompleted();
      }

      @Override
      public void onError(Throwable failure) {
        request.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {}
    };
  }

  @Test
  void waitsForAServerThatIsStartingAndOmitsCredentials(@TempDir Path directory) throws Exception {
    int port = FreePorts.reserve();
    Path token = Files.writeString(directory.resolve("token"), "token");
    try (var command =
        RunningCommand.start(
            "stream", "http://me:SECRET@127.0.0.1:" + port, "--token-file=" + token)) {
      var _ = command.awaitErr("cannot connect to .*; retrying");
      Files.delete(token); // like a pipe, it can be read only once
      Server server =
          NettyServerBuilder.forAddress(
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
              .addService(GeyserGrpc.bindService(this))
              .build()
              .start();
      try {
        CliRun run = command.awaitExit();
        assertEquals("slot 7 complete\n", run.out(), run.err());
        assertFalse(run.err().contains("SECRET"), run.err());
      } finally {
        server.shutdownNow();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "02", "0=2", "-1=02", "0=0x02", "size=1,size=2"})
  void refusesAMalformedInstruction(String conditions) {
    CliRun run =
        RunningCommand.run(
            "stream", "http://127.0.0.1:1", "--instruction=" + "1".repeat(32) + "," + conditions);
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("--instruction: expected OFFSET=HEX"), run.err());
  }

  @Test
  @EffectOf({
    "stream --ca",
    "stream --token-file",
    "stream --account",
    "stream --signer",
    "stream --exclude-signer",
    "stream --instruction",
    "stream --votes",
    "stream --json"
  })
  void subscribesOverTlsWithItsTokenAndFilter(@TempDir Path directory) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    LocalAuthority.create(List.of(), List.of(loopback), Instant.now(), new SecureRandom())
        .save(directory);
    String account = Keypair.generate().publicKey().toString();
    String signer = Keypair.generate().publicKey().toString();
    Server server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(loopback, 0),
                TlsServerCredentials.create(
                    directory.resolve("cert.pem").toFile(), directory.resolve("key.pem").toFile()))
            .addService(GeyserGrpc.bindService(this))
            .intercept(this)
            .build()
            .start();
    try {
      CliRun run =
          RunningCommand.run(
              "stream",
              "https://127.0.0.1:" + server.getPort(),
              "--ca=" + directory.resolve("ca.pem"),
              "--token-file=" + Files.writeString(directory.resolve("token"), "secret7"),
              "--account=" + account,
              "--signer=" + signer,
              "--exclude-signer=" + account,
              "--instruction=" + account + ",8=6162,size=12",
              "--votes",
              "--json");

      assertEquals(
          "{\"event\":\"slot\",\"slot\":7,\"status\":\"complete\",\"time\":\"2027-01-15T08:00:00.005000Z\"}\n",
          run.out(),
          run.err());
      assertEquals("secret7", token);
      // A filter without the field `vote` selects both votes and other transactions.
      assertEquals(
          List.of(
              SubscribeRequestFilterDeshredTransactions.newBuilder()
                  .addAccountInclude(account)
                  .addSignerInclude(signer)
                  .addSignerExclude(account)
                  .addInstructions(
                      TextFormat.parse(
                          "program_id: '%s' memcmp {offset: 8 bytes: 'ab'} data_size: 12"
                              .formatted(account),
                          InstructionFilter.class))
                  .build()),
          List.copyOf(request.join().getDeshredTransactionsMap().values()));
    } finally {
      server.shutdownNow();
    }
  }
}
