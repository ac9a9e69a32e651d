package org.vexor.serve.stream.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.vexor.base.Metrics;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;

/// Connects gRPC's streaming calls to their [Subscription] handlers, and hands their requests to
/// the stream thread, which produces all updates. It also sends pings and enforces the memory
/// budget of the queues. Thread-safe.
public final class StreamingCalls implements AutoCloseable {
  private static final int PING_INTERVAL_SECONDS = 10;

  /// How long a worker thread waits for the stream thread to apply a request.
  private static final int APPLY_TIMEOUT_SECONDS = 60;

  /// The number of bytes that a call may buffer in the transport. Further messages wait in its
  /// [Outbox].
  private static final int TRANSPORT_BUFFER_BYTES = 128 << 10;

  /// How long the final status of an ended call may wait behind data that the client does not read.
  /// After that the stream is reset.
  private static final int LINGER_SECONDS = 30;

  /// The maximum number of ended calls whose final status the client has not read yet. Such calls
  /// hold memory, but do not count towards the subscriber limit. Any beyond this number are reset
  /// without waiting.
  private static final int MAX_LINGERING = 256;

  /// How long a call may hold large blocks, in total, while other calls wait for their memory.
  private static final int LARGE_BLOCK_SECONDS = 10;

  private final Executor streamThread;
  private final AccessControl access;
  private final int maxRequestBytes;
  private final Outbox.Shared shared;
  private final Set<Call<?>> calls = ConcurrentHashMap.newKeySet();

  /// Whether a large block had to wait since the last timer tick; confined to the stream thread.
  private boolean isMemoryAwaited;

  /// Creates an instance without calls.
  ///
  /// @param streamThread runs tasks on the stream thread
  /// @param callBytes the size of a call's queue at which delivery to that call pauses
  /// @param totalBytes the memory budget of all queues
  /// @param blockBytes supplies the size of the replayed blocks, which count towards that budget
  public StreamingCalls(
      Executor streamThread,
      AccessControl access,
      int maxRequestBytes,
      long callBytes,
      long totalBytes,
      LongSupplier blockBytes,
      LongSupplier newestSlot,
      BooleanSupplier hasFewConsumers) {
    shared =
        new Outbox.Shared(
            new QueueBudget(callBytes, totalBytes, blockBytes),
            new Compression(),
            this::enforceBudget,
            this::admitsLargeBlock,
            newestSlot,
            hasFewConsumers,
            new DeliveryDelays());
    this.maxRequestBytes = maxRequestBytes;
    this.streamThread = streamThread;
    this.access = access;
  }

  /// Returns a copy of `service` in which each call of `method` is handled by a [Subscription] from
  /// `factory`. The responses of that method are already serialized ([Encoded]).
  public <R> ServerServiceDefinition bind(
      ServerServiceDefinition service,
      MethodDescriptor<R, ?> method,
      BiFunction<Outbox, AccessControl.Permit, Subscription<R>> factory) {
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>(service.getMethods());
    methods.remove(service.getMethod(method.getFullMethodName()));
    methods.add(
        ServerMethodDefinition.create(
            method.toBuilder(
                    new DeferredErrorMarshaller<>(method.getRequestMarshaller(), maxRequestBytes),
                    Encoded.MARSHALLER)
                .build(),
            (call, _) -> start(call, factory)));
    ServiceDescriptor original = service.getServiceDescriptor();
    var descriptor =
        ServiceDescriptor.newBuilder(original.getName())
            .setSchemaDescriptor(original.getSchemaDescriptor());
    methods.forEach(each -> descriptor.addMethod(each.getMethodDescriptor()));
    var definition = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(definition::addMethod);
    return definition.build();
  }

  private <R> ServerCall.Listener<Supplier<R>> start(
      ServerCall<Supplier<R>, Encoded> call,
      BiFunction<Outbox, AccessControl.Permit, Subscription<R>> factory) {
    AccessControl.Permit permit;
    try {
      permit =
          access.admit(
              CallSetup.CLIENT.get(),
              "gRPC " + call.getMethodDescriptor().getBareMethodName(),
              call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    } catch (StatusRuntimeException e) {
      return CallSetup.refuse(call, e.getStatus());
    }
    call.setOnReadyThreshold(TRANSPORT_BUFFER_BYTES);
    // Clients wait for the headers before they send their first request.
    call.sendHeaders(new Metadata());
    var outbox = new Outbox(call, CallSetup.RESPONSE_ENCODING.get(), permit, shared);
    var listener = new Call<>(call, outbox, permit, factory.apply(outbox, permit));
    calls.add(listener);
    listener.requests.onRefused(
        status -> streamThread.execute(() -> outbox.end(Disconnect.REFUSED, status)));
    call.request(1);
    return listener;
  }

  /// Ends calls until the remaining queues fit in the memory budget. The client with the most
  /// [Outbox#byteSeconds] in all its calls loses the call that has the most.
  private void enforceBudget() {
    while (shared.budget().isExceeded(0, 0)
        && shared.budget().isExceeded(max(Outbox::queuedBytes), max(Outbox::retainedBytes))) {
      Map<Object, Long> byClient = new HashMap<>();
      calls.forEach(
          call -> byClient.merge(call.permit.owner(), call.outbox.byteSeconds(), Long::sum));
      Optional<Outbox> largest =
          calls.stream()
              .map(call -> call.outbox)
              .filter(outbox -> outbox.byteSeconds() > 0)
              .max(
                  Comparator.<Outbox>comparingLong(
                          outbox -> byClient.getOrDefault(outbox.permit().owner(), 0L))
                      .thenComparingLong(Outbox::byteSeconds));
      if (largest.isEmpty()) {
        return;
      }
      largest
          .get()
          .abortSlowClient(
              Disconnect.MEMORY,
              "the queues exceeded their share of the node's heap (-Xmx), and this client used the most");
    }
  }

  private long max(ToLongFunction<Outbox> bytes) {
    return calls.stream().map(call -> call.outbox).mapToLong(bytes).max().orElse(0);
  }

  /// Returns whether the update of a large block fits in the budget, or no call holds another.
  private boolean admitsLargeBlock(long bytes) {
    long lingeringBytes = calls.stream().mapToLong(call -> call.outbox.lingeringBytes()).sum();
    boolean isAdmitted =
        !shared.budget().isLarge(max(outbox -> outbox.queuedBytes() + outbox.lingeringBytes()))
            || shared.budget().fitsBlock(bytes, max(Outbox::queuedBytes), lingeringBytes);
    isMemoryAwaited |= !isAdmitted;
    return isAdmitted;
  }

  /// Sends pings, ends calls that are stalled or whose token was revoked, and resets ended calls
  /// that linger. Call it once a second on the stream thread.
  public void everySecond() {
    shared.delays().everySecond();
    int lingeringCount = 0;
    long lingeringBytes = 0;
    for (Call<?> call : calls) {
      lingeringBytes += call.outbox.lingeringBytes();
      if (!call.outbox.isClosed()) {
        call.everySecond();
      } else if (++call.lingeredSeconds > LINGER_SECONDS
          || ++lingeringCount > MAX_LINGERING
          || shared.budget().isLarge(lingeringBytes)) {
        call.resetStream.run();
      }
    }
    isMemoryAwaited = false;
  }

  /// Ends all calls with `UNAVAILABLE`, a status that clients retry. Call it on the stream thread.
  public void shutdown() {
    for (Call<?> call : calls) {
      call.outbox.end(
          Disconnect.SHUTDOWN, Status.UNAVAILABLE.withDescription("the node is shutting down"));
    }
  }

  /// Adds the memory of all queues, and the number of writes that skipped compression, to
  /// `metrics`.
  public void report(Metrics metrics) {
    metrics.gauge(
        "queue_memory_bytes",
        "Memory of all queues and replayed blocks",
        shared.budget().usedBytes());
    metrics.counter(
        "compression_skipped",
        "Messages sent uncompressed to save time",
        shared.compression().skippedCount());
  }

  public DeliveryDelays delays() {
    return shared.delays();
  }

  @Override
  public void close() {
    shared.compression().close();
  }

  /// The listener of one streaming call. Its callbacks run on a gRPC worker thread.
  private final class Call<R> extends ServerCall.Listener<Supplier<R>> {
    private final ServerCall<?, Encoded> call;
    private final Outbox outbox;
    private final AccessControl.Permit permit;
    private final Subscription<R> subscription;
    private final Runnable resetStream = CallSetup.RESET_STREAM.get();
    private final RequestBudget.Account requests = RequestBudget.ACCOUNT.get();
    private int ageSeconds;
    private int lingeredSeconds;

    /// The time for which this call has kept others waiting, less the time in which none waited.
    private int blockingSeconds;

    Call(
        ServerCall<?, Encoded> call,
        Outbox outbox,
        AccessControl.Permit permit,
        Subscription<R> subscription) {
      this.call = call;
      this.outbox = outbox;
      this.permit = permit;
      this.subscription = subscription;
    }

    @Override
    public void onMessage(Supplier<R> request) {
      if (outbox.isEnded()) {
        return;
      }
      try {
        requests.process(() -> apply(request.get()));
        call.request(1);
      } catch (StatusRuntimeException e) {
        streamThread.execute(() -> outbox.end(Disconnect.REFUSED, e.getStatus()));
      }
    }

    private void apply(R request) {
      CompletableFuture.runAsync(subscription.onRequest(request), streamThread)
          .orTimeout(APPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join();
      subscription.applied();
    }

    @Override
    public void onReady() {
      outbox.onReady();
    }

    @Override
    public void onCancel() {
      onComplete();
    }

    @Override
    public void onComplete() {
      Runnable cleanup = subscription.closed();
      streamThread.execute(
          () -> {
            outbox.onTransportClosed();
            calls.remove(this);
            cleanup.run();
          });
      permit.release();
    }

    void everySecond() {
      outbox.checkStallTimeout();
      checkLargeBlockTimeout();
      permit.recordMetrics(
          Math.max(subscription.lagSlots(), outbox.lagSlots()), outbox.queuedBytes());
      if (permit.isRevoked()) {
        outbox.abort(
            Disconnect.REVOKED, Status.UNAUTHENTICATED.withDescription("the token was revoked"));
      } else if (permit.isEvicted()) {
        outbox.abort(
            Disconnect.REFUSED, Status.RESOURCE_EXHAUSTED.withDescription(AccessControl.EVICTED));
      } else if (++ageSeconds % PING_INTERVAL_SECONDS == 0) {
        subscription.ping();
      }
    }

    private void checkLargeBlockTimeout() {
      if (!isMemoryAwaited) {
        blockingSeconds = Math.max(0, blockingSeconds - 1);
      } else if (shared.budget().isLarge(outbox.queuedBytes())
          && Math.max(blockingSeconds++, outbox.fullStalledSeconds()) >= LARGE_BLOCK_SECONDS) {
        outbox.abortSlowClient(
            Disconnect.MEMORY,
            "large blocks were not read within %d s, and other calls need their memory"
                .formatted(LARGE_BLOCK_SECONDS));
      }
    }
  }
}
