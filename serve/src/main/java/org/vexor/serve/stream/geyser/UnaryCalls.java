package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GetBlockHeightRequest;
import org.vexor.proto.GetBlockHeightResponse;
import org.vexor.proto.GetLatestBlockhashRequest;
import org.vexor.proto.GetLatestBlockhashResponse;
import org.vexor.proto.GetSlotRequest;
import org.vexor.proto.GetSlotResponse;
import org.vexor.proto.GetVersionRequest;
import org.vexor.proto.GetVersionResponse;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.IsBlockhashValidRequest;
import org.vexor.proto.IsBlockhashValidResponse;
import org.vexor.proto.PingRequest;
import org.vexor.proto.PongResponse;
import org.vexor.proto.SubscribeReplayInfoRequest;
import org.vexor.proto.SubscribeReplayInfoResponse;
import org.vexor.serve.stream.history.History;
import org.vexor.solana.Hash;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// The unary methods. They run on virtual threads and may block.
final class UnaryCalls extends GeyserGrpc.GeyserImplBase {
  private static final int MAX_RPC_CALLS = 8;

  private interface Query<T> {
    T run(ClusterRpc rpc, String commitment) throws RpcException;
  }

  private final History history;
  private final Optional<ClusterRpc> rpc;
  private final Semaphore rpcCalls = new Semaphore(MAX_RPC_CALLS);

  UnaryCalls(History history, Optional<ClusterRpc> rpc) {
    this.history = history;
    this.rpc = rpc;
  }

  @Override
  public void ping(PingRequest request, StreamObserver<PongResponse> out) {
    respond(out, PongResponse.newBuilder().setCount(request.getCount()).build());
  }

  @Override
  public void getVersion(GetVersionRequest request, StreamObserver<GetVersionResponse> out) {
    respond(
        out,
        GetVersionResponse.newBuilder()
            .setVersion("{\"version\":{\"package\":\"vexor\"}}")
            .build());
  }

  @Override
  public void getSlot(GetSlotRequest request, StreamObserver<GetSlotResponse> out) {
    long slot =
        request.getCommitment() == CommitmentLevel.PROCESSED
            ? history.newestSlot()
            : history.finalizedSlot();
    if (slot >= 0) {
      respond(out, GetSlotResponse.newBuilder().setSlot(slot).build());
    } else if (history.hasFinality()) {
      fail(out, Status.UNAVAILABLE, "no block is finalized yet");
    } else {
      fail(out, Status.UNIMPLEMENTED, "finality requires a node with --rpc or --rank-map");
    }
  }

  @Override
  public void subscribeReplayInfo(
      SubscribeReplayInfoRequest request, StreamObserver<SubscribeReplayInfoResponse> out) {
    var response = SubscribeReplayInfoResponse.newBuilder();
    history.firstSlot().ifPresent(response::setFirstAvailable);
    respond(out, response.build());
  }

  @Override
  public void getLatestBlockhash(
      GetLatestBlockhashRequest request, StreamObserver<GetLatestBlockhashResponse> out) {
    forward(
        out,
        request.getCommitment(),
        (node, commitment) -> {
          var latest = node.latestBlockhash(commitment);
          return GetLatestBlockhashResponse.newBuilder()
              .setSlot(latest.slot())
              .setBlockhash(latest.blockhash().toString())
              .setLastValidBlockHeight(latest.lastValidBlockHeight())
              .build();
        });
  }

  @Override
  public void getBlockHeight(
      GetBlockHeightRequest request, StreamObserver<GetBlockHeightResponse> out) {
    forward(
        out,
        request.getCommitment(),
        (node, commitment) ->
            GetBlockHeightResponse.newBuilder()
                .setBlockHeight(node.blockHeight(commitment))
                .build());
  }

  @Override
  public void isBlockhashValid(
      IsBlockhashValidRequest request, StreamObserver<IsBlockhashValidResponse> out) {
    forward(
        out,
        request.getCommitment(),
        (node, commitment) -> {
          var validity =
              node.blockhashValidity(Hash.fromBase58(request.getBlockhash()), commitment);
          return IsBlockhashValidResponse.newBuilder()
              .setSlot(validity.slot())
              .setValid(validity.isValid())
              .build();
        });
  }

  private <T> void forward(StreamObserver<T> out, CommitmentLevel commitment, Query<T> query) {
    if (rpc.isEmpty()) {
      fail(out, Status.UNIMPLEMENTED, "this method requires a node with --rpc");
    } else if (commitment == CommitmentLevel.UNRECOGNIZED) {
      fail(out, Status.INVALID_ARGUMENT, "unknown commitment");
    } else if (!rpcCalls.tryAcquire()) {
      fail(out, Status.RESOURCE_EXHAUSTED, "too many concurrent RPC requests; retry later");
    } else {
      try {
        respond(out, query.run(rpc.get(), commitment.name().toLowerCase(Locale.ROOT)));
      } catch (RpcException e) {
        fail(out, Status.UNAVAILABLE, e.getMessage());
      } catch (IllegalArgumentException e) {
        fail(out, Status.INVALID_ARGUMENT, e.getMessage());
      } finally {
        rpcCalls.release();
      }
    }
  }

  private static <T> void respond(StreamObserver<T> out, T response) {
    out.onNext(response);
    out.onCompleted();
  }

  private static void fail(StreamObserver<?> out, Status status, @Nullable String message) {
    out.onError(status.withDescription(message).asException());
  }
}
