package org.vexor.serve.source;

import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.vexor.proto.AuthProto;
import org.vexor.proto.AuthServiceGrpc;
import org.vexor.proto.ShredstreamGrpc;
import org.vexor.proto.ShredstreamProto;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Verifier;

/// A fake Jito block engine that authenticates one approved key and accepts ShredStream heartbeats
/// from its holder.
final class FakeBlockEngine
    implements AutoCloseable,
        AuthServiceGrpc.AsyncService,
        ShredstreamGrpc.AsyncService,
        ServerInterceptor {
  /// The heartbeat requests received so far. Each is recorded as `ADDR:PORT [REGION, ...]`: the UDP
  /// address to send shreds to, and the regions to receive them from.
  final List<String> heartbeats = new CopyOnWriteArrayList<>();

  /// The responses that were not sent because the request failed authentication.
  final List<String> withheldResponses = new CopyOnWriteArrayList<>();

  /// The only public key that may log in.
  private final Pubkey approvedKey;

  private final Server server;
  private volatile String lastAuthorizationHeader = "";

  FakeBlockEngine(Pubkey approvedKey) throws IOException {
    this(approvedKey, InsecureServerCredentials.create());
  }

  FakeBlockEngine(Pubkey approvedKey, ServerCredentials credentials) throws IOException {
    this.approvedKey = approvedKey;
    server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
            .addService(AuthServiceGrpc.bindService(this))
            .addService(ShredstreamGrpc.bindService(this))
            .intercept(this)
            .build()
            .start();
  }

  InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    lastAuthorizationHeader =
        String.valueOf(
            headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER)));
    return next.startCall(call, headers);
  }

  @Override
  public void generateAuthChallenge(
      AuthProto.ChallengeRequest request,
      StreamObserver<AuthProto.ChallengeResponse> responseObserver) {
    // Role 3 is SHREDSTREAM_SUBSCRIBER in Jito's auth.proto.
    respond(
        request.getRole() == 3 && approvedKey.matches(request.getPubkey().toByteArray(), 0),
        responseObserver,
        AuthProto.ChallengeResponse.newBuilder().setChallenge("riddle").build());
  }

  @Override
  public void generateAuthTokens(
      AuthProto.TokensRequest request, StreamObserver<AuthProto.TokensResponse> responseObserver) {
    byte[] challengeBytes = request.getChallengeBytes().toByteArray();
    var response = AuthProto.TokensResponse.newBuilder();
    response
        .getAccessTokenBuilder()
        .setValue("token")
        .getExpiresAtUtcBuilder()
        .setSeconds(Instant.now().getEpochSecond() + 1800);
    // The client must sign its public key, a hyphen and the challenge ("riddle").
    respond(
        request.getChallenge().equals(approvedKey + "-riddle")
            && approvedKey.matches(request.getClientPubkey().toByteArray(), 0)
            && new Ed25519Verifier()
                .verify(
                    challengeBytes,
                    0,
                    challengeBytes.length,
                    request.getSignedChallenge().toByteArray(),
                    0,
                    approvedKey.bytes(),
                    0),
        responseObserver,
        response.build());
  }

  @Override
  public void sendHeartbeat(
      ShredstreamProto.Heartbeat request,
      StreamObserver<ShredstreamProto.HeartbeatResponse> responseObserver) {
    heartbeats.add(
        request.getSocket().getIp()
            + ":"
            + request.getSocket().getPort()
            + " "
            + request.getRegionsList());
    respond(
        lastAuthorizationHeader.equals("Bearer token"),
        responseObserver,
        ShredstreamProto.HeartbeatResponse.newBuilder().setTtlMs(300).build());
  }

  private <T> void respond(boolean isValid, StreamObserver<T> responseObserver, T response) {
    if (isValid) {
      responseObserver.onNext(response);
      responseObserver.onCompleted();
    } else {
      withheldResponses.add(String.valueOf(response));
      responseObserver.onError(Status.UNAUTHENTICATED.withDescription("who are you").asException());
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
