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
  /// The heartbeat requests received so far, each as `ADDR:PORT [regions]`.
  final List<String> heartbeats = new CopyOnWriteArrayList<>();

  /// The responses that were not sent because the request failed authentication.
  final List<String> refused = new CopyOnWriteArrayList<>();

  private final Pubkey approved;
  private final Server server;
  private volatile String authorization = "";

  FakeBlockEngine(Pubkey approved) throws IOException {
    this(approved, InsecureServerCredentials.create());
  }

  FakeBlockEngine(Pubkey approved, ServerCredentials credentials) throws IOException {
    this.approved = approved;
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
    authorization =
        String.valueOf(
            headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER)));
    return next.startCall(call, headers);
  }

  @Override
  public void generateAuthChallenge(
      AuthProto.ChallengeRequest request, StreamObserver<AuthProto.ChallengeResponse> out) {
    // Role 3 is SHREDSTREAM_SUBSCRIBER in Jito's auth.proto.
    respond(
        request.getRole() == 3 && approved.matches(request.getPubkey().toByteArray(), 0),
        out,
        AuthProto.ChallengeResponse.newBuilder().setChallenge("riddle").build());
  }

  @Override
  public void generateAuthTokens(
      AuthProto.TokensRequest request, StreamObserver<AuthProto.TokensResponse> out) {
    byte[] text = request.getChallengeBytes().toByteArray();
    var response = AuthProto.TokensResponse.newBuilder();
    response
        .getAccessTokenBuilder()
        .setValue("token")
        .getExpiresAtUtcBuilder()
        .setSeconds(Instant.now().getEpochSecond() + 1800);
    respond(
        request.getChallenge().equals(approved + "-riddle")
            && approved.matches(request.getClientPubkey().toByteArray(), 0)
            && new Ed25519Verifier()
                .verify(
                    text,
                    0,
                    text.length,
                    request.getSignedChallenge().toByteArray(),
                    0,
                    approved.bytes(),
                    0),
        out,
        response.build());
  }

  @Override
  public void sendHeartbeat(
      ShredstreamProto.Heartbeat request, StreamObserver<ShredstreamProto.HeartbeatResponse> out) {
    heartbeats.add(
        request.getSocket().getIp()
            + ":"
            + request.getSocket().getPort()
            + " "
            + request.getRegionsList());
    respond(
        authorization.equals("Bearer token"),
        out,
        ShredstreamProto.HeartbeatResponse.newBuilder().setTtlMs(300).build());
  }

  private <T> void respond(boolean isValid, StreamObserver<T> out, T response) {
    if (isValid) {
      out.onNext(response);
      out.onCompleted();
    } else {
      refused.add(String.valueOf(response));
      out.onError(Status.UNAUTHENTICATED.withDescription("who are you").asException());
    }
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
