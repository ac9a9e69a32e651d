package org.vexor.serve.source;

import com.google.protobuf.ByteString;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;
import org.vexor.packet.Endpoint;
import org.vexor.proto.AuthProto;
import org.vexor.proto.AuthServiceGrpc;
import org.vexor.proto.ShredstreamGrpc;
import org.vexor.proto.ShredstreamProto;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.solana.crypto.Ed25519Signer;

/// A gRPC connection to a Jito block engine, which authenticates when a heartbeat needs an access
/// token. Not thread-safe.
final class ShredstreamSession implements AutoCloseable {
  /// The role with which this client authenticates: a value of `Role` in Jito's auth.proto.
  private static final int SHREDSTREAM_SUBSCRIBER = 3;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The access token is renewed this long before it expires.
  private static final long RENEWAL_MARGIN_SECONDS = 60;

  private final Target server;
  private final GrpcClient client;
  private final Ed25519Signer signer;
  private AuthProto.Token token = AuthProto.Token.getDefaultInstance();

  /// Creates a session with the engine at `serverAddress`. It uses TLS unless that is a loopback
  /// address.
  ShredstreamSession(InetSocketAddress serverAddress, Ed25519Signer signer) {
    this.signer = signer;
    server = new Target(serverAddress.getHostString(), serverAddress.getPort(), Target.Kind.STREAM);

    client =
        new GrpcClient(
            serverAddress,
            server.isLoopback()
                ? InsecureChannelCredentials.create()
                : TlsChannelCredentials.create(),
            Optional.empty());
  }

  /// The local address from which this host reaches the engine.
  InetSocketAddress localAddress() throws IOException {
    InetAddress engineAddress = Connector.SYSTEM.router().resolve(server);
    try (var probe = DatagramChannel.open()) {
      return (InetSocketAddress)
          probe.connect(new InetSocketAddress(engineAddress, server.port())).getLocalAddress();
    }
  }

  /// Sends a heartbeat, which requests shreds, and returns how long the request is valid.
  ///
  /// @param destination where the engine should send the shreds; the engine requires its IP address
  ///   to be the source address of this connection
  Duration heartbeat(Endpoint destination, List<String> regions) throws IOException {
    var request = ShredstreamProto.Heartbeat.newBuilder().addAllRegions(regions);
    request
        .getSocketBuilder()
        .setIp(destination.address().getHostAddress())
        .setPort(destination.port());
    try {
      if (Instant.now().getEpochSecond() + RENEWAL_MARGIN_SECONDS
          > token.getExpiresAtUtc().getSeconds()) {
        authenticate();
      }
      var stub =
          ShredstreamGrpc.newBlockingStub(client.channel())
              .withDeadlineAfter(TIMEOUT)
              .withInterceptors(
                  GrpcClient.headerInterceptor("authorization", "Bearer " + token.getValue()));
      return Duration.ofMillis(stub.sendHeartbeat(request.build()).getTtlMs());
    } catch (StatusRuntimeException e) {
      throw new IOException(GrpcClient.describe(e.getStatus()), e);
    }
  }

  private void authenticate() {
    var authService = AuthServiceGrpc.newBlockingStub(client.channel()).withDeadlineAfter(TIMEOUT);
    var publicKey = ByteString.copyFrom(signer.publicKey().bytes());
    var request =
        AuthProto.ChallengeRequest.newBuilder()
            .setRole(SHREDSTREAM_SUBSCRIBER)
            .setPubkey(publicKey);
    String challenge =
        signer.publicKey()
            + "-"
            + authService.generateAuthChallenge(request.build()).getChallenge();
    var signature =
        ByteString.copyFrom(signer.sign(challenge.getBytes(StandardCharsets.UTF_8)).bytes());
    var tokensRequest =
        AuthProto.TokensRequest.newBuilder()
            .setChallenge(challenge)
            .setClientPubkey(publicKey)
            .setSignedChallenge(signature);
    token = authService.generateAuthTokens(tokensRequest.build()).getAccessToken();
  }

  @Override
  public void close() {
    client.close();
  }
}
