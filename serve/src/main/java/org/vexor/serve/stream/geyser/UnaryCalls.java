package org.vexor.serve.stream.geyser;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.UncheckedExecutionException;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.vexor.base.DiskThreads;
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
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.serve.version.BuildInfo;
import org.vexor.solana.Hash;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Implements the unary (single request, single response) methods of Yellowstone's `geyser.Geyser`
/// service. They run on virtual threads and may block.
final class UnaryCalls extends GeyserGrpc.GeyserImplBase {
  /// The version of yellowstone-grpc-proto that `geyser.proto` is compatible with. `GetVersion`
  /// also reports it as the server's version, which clients compare with Yellowstone's releases:
  /// yellowstone-jet requires 1.14.1 or later.
  private static final String PROTOCOL_VERSION = "14.0.0";

  private static final int MAX_CONCURRENT_RPC_CALLS = 8;

  /// How long a request may wait for its turn when the maximum number of RPC calls is in progress.
  private static final int QUEUE_TIMEOUT_SECONDS = 5;

  private static final int MAX_CACHED_RESPONSES = 1_024;

  /// How long a response is cached: about one slot. This expires responses even if the node
  /// receives no shreds, so that the slot in the cache key does not advance.
  private static final Duration CACHE_TTL = Duration.ofMillis(400);

  /// The cache key: a request, and the newest slot when it was made.
  private record CacheKey(Message request, long slot) {}

  /// A call to the upstream Solana RPC node that produces a gRPC response.
  private interface Query<T> {
    T run(ClusterRpc rpc, String commitment) throws RpcException;
  }

  private final EventHistory history;
  private final boolean verifiesFinality;
  private final Optional<ClusterRpc> rpc;
  private final Semaphore rpcPermits = new Semaphore(MAX_CONCURRENT_RPC_CALLS, true);

  /// The cached responses, so that equal requests within a slot share one RPC call.
  private final Cache<CacheKey, Message> responses =
      CacheBuilder.newBuilder()
          .maximumSize(MAX_CACHED_RESPONSES)
          .expireAfterWrite(CACHE_TTL)
          .build();

  private @Nullable FutureTask<OptionalLong> firstSlotRead;

  UnaryCalls(EventHistory history, boolean verifiesFinality, Optional<ClusterRpc> rpc) {
    this.verifiesFinality = verifiesFinality;
    this.history = history;
    this.rpc = rpc;
  }

  @Override
  public void ping(PingRequest request, StreamObserver<PongResponse> observer) {
    respond(observer, PongResponse.newBuilder().setCount(request.getCount()).build());
  }

  @Override
  public void getVersion(GetVersionRequest request, StreamObserver<GetVersionResponse> observer) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.putObject("version")
        .put("package", "vexor")
        .put("version", PROTOCOL_VERSION)
        .put("proto", PROTOCOL_VERSION)
        .put("vexor", BuildInfo.CURRENT.version())
        .put("git", BuildInfo.CURRENT.commit());
    respond(observer, GetVersionResponse.newBuilder().setVersion(json.toString()).build());
  }

  @Override
  public void getSlot(GetSlotRequest request, StreamObserver<GetSlotResponse> observer) {
    long slot =
        request.getCommitment() == CommitmentLevel.PROCESSED
            ? history.newestSlot()
            : history.finalizedSlot();
    if (slot >= 0) {
      respond(observer, GetSlotResponse.newBuilder().setSlot(slot).build());
    } else if (verifiesFinality) {
      fail(observer, Status.UNAVAILABLE, "no block is finalized yet");
    } else {
      fail(observer, Status.UNIMPLEMENTED, "finality requires a node with --rpc or --rank-map");
    }
  }

  @Override
  public void subscribeReplayInfo(
      SubscribeReplayInfoRequest request, StreamObserver<SubscribeReplayInfoResponse> observer) {
    var response = SubscribeReplayInfoResponse.newBuilder();
    try {
      readFirstSlot()
          .get(QUEUE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .ifPresent(response::setFirstAvailable);
      respond(observer, response.build());
    } catch (ExecutionException e) {
      fail(observer, Status.UNAVAILABLE, "cannot read the ledger: " + e.getCause());
    } catch (TimeoutException _) {
      fail(observer, Status.UNAVAILABLE, "cannot read the ledger: its disk does not respond");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      fail(observer, Status.UNAVAILABLE, "the node is stopping");
    }
  }

  /// Concurrent calls share one read.
  private synchronized Future<OptionalLong> readFirstSlot() {
    if (firstSlotRead == null || firstSlotRead.isDone()) {
      firstSlotRead = new FutureTask<>(history::firstSlot);
      DiskThreads.start(firstSlotRead);
    }
    return firstSlotRead;
  }

  @Override
  public void getLatestBlockhash(
      GetLatestBlockhashRequest request, StreamObserver<GetLatestBlockhashResponse> observer) {
    forwardToRpc(
        request,
        observer,
        request.getCommitment(),
        (rpcClient, commitment) -> {
          var latest = rpcClient.latestBlockhash(commitment);
          return GetLatestBlockhashResponse.newBuilder()
              .setSlot(latest.slot())
              .setBlockhash(latest.blockhash().toString())
              .setLastValidBlockHeight(latest.lastValidBlockHeight())
              .build();
        });
  }

  @Override
  public void getBlockHeight(
      GetBlockHeightRequest request, StreamObserver<GetBlockHeightResponse> observer) {
    forwardToRpc(
        request,
        observer,
        request.getCommitment(),
        (rpcClient, commitment) ->
            GetBlockHeightResponse.newBuilder()
                .setBlockHeight(rpcClient.blockHeight(commitment))
                .build());
  }

  @Override
  public void isBlockhashValid(
      IsBlockhashValidRequest request, StreamObserver<IsBlockhashValidResponse> observer) {
    forwardToRpc(
        request,
        observer,
        request.getCommitment(),
        (rpcClient, commitment) -> {
          var validity =
              rpcClient.blockhashValidity(Hash.fromBase58(request.getBlockhash()), commitment);
          return IsBlockhashValidResponse.newBuilder()
              .setSlot(validity.slot())
              .setValid(validity.isValid())
              .build();
        });
  }

  /// Responds with the result of `query` on the upstream RPC node, or with a cached result.
  private <T extends Message> void forwardToRpc(
      Message request, StreamObserver<T> observer, CommitmentLevel commitment, Query<T> query) {
    if (rpc.isEmpty()) {
      fail(observer, Status.UNIMPLEMENTED, "this method requires a node with --rpc");
    } else if (commitment == CommitmentLevel.UNRECOGNIZED) {
      fail(observer, Status.INVALID_ARGUMENT, "unknown commitment");
    } else {
      try {
        @SuppressWarnings("unchecked") // equal requests have responses of the same type
        T response =
            (T)
                responses.get(
                    new CacheKey(request, history.newestSlot()), () -> run(query, commitment));
        respond(observer, response);
      } catch (ExecutionException | UncheckedExecutionException e) {
        Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
        fail(
            observer,
            cause instanceof IllegalArgumentException
                ? Status.INVALID_ARGUMENT
                : Status.UNAVAILABLE,
            cause.getMessage());
      }
    }
  }

  private <T> T run(Query<T> query, CommitmentLevel commitment)
      throws RpcException, InterruptedException, TimeoutException {
    if (!rpcPermits.tryAcquire(QUEUE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new TimeoutException("too many concurrent RPC requests; retry later");
    }
    try {
      return query.run(rpc.orElseThrow(), commitment.name().toLowerCase(Locale.ROOT));
    } finally {
      rpcPermits.release();
    }
  }

  private static <T> void respond(StreamObserver<T> observer, T response) {
    observer.onNext(response);
    observer.onCompleted();
  }

  private static void fail(StreamObserver<?> observer, Status status, @Nullable String message) {
    observer.onError(status.withDescription(message).asException());
  }
}
