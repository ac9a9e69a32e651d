package org.vexor.serve.stream.grpc;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.vexor.serve.stream.access.AccessControl;

/// Connects gRPC's streaming calls to their [Subscription]s and the stream thread. Thread-safe.
public final class StreamingCalls {
  private static final int PING_SECONDS = 10;
  private static final int APPLY_TIMEOUT_SECONDS = 60;

  /// What a call may buffer in the transport before its [Outbox] queues.
  private static final int TRANSPORT_BYTES = 256 << 10;

  private final Executor thread;
  private final AccessControl access;
  private final int maxRequestBytes;
  private final AtomicLong slowCalls = new AtomicLong();
  private final Set<Call<?>> calls = ConcurrentHashMap.newKeySet();

  /// @param thread the stream thread
  public StreamingCalls(Executor thread, AccessControl access, int maxRequestBytes) {
    this.maxRequestBytes = maxRequestBytes;
    this.thread = thread;
    this.access = access;
  }

  /// A copy of a service in which one method is a subscription with pre-serialized responses.
  public <R> ServerServiceDefinition bind(
      ServerServiceDefinition service,
      MethodDescriptor<R, ?> method,
      BiFunction<Outbox, AccessControl.Permit, Subscription<R>> factory) {
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>(service.getMethods());
    methods.remove(service.getMethod(method.getFullMethodName()));
    methods.add(
        ServerMethodDefinition.create(
            method.toBuilder(
                    new LazyRequests<>(method.getRequestMarshaller(), maxRequestBytes),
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
      permit = access.admit(CallSetup.CLIENT.get());
    } catch (StatusRuntimeException e) {
      return CallSetup.refuse(call, e.getStatus());
    }
    call.setOnReadyThreshold(TRANSPORT_BYTES);
    call.sendHeaders(new Metadata()); // clients wait for them before their first request
    call.request(1);
    var outbox = new Outbox(call, slowCalls);
    var listener = new Call<>(call, outbox, permit, factory.apply(outbox, permit));
    calls.add(listener);
    return listener;
  }

  /// Sends pings and ends stalled or revoked calls. Call on the stream thread.
  public void everySecond() {
    calls.forEach(Call::everySecond);
  }

  /// Ends all calls with a status that clients retry. Call on the stream thread.
  public void shutdown() {
    calls.forEach(
        call -> call.outbox.end(Status.UNAVAILABLE.withDescription("the node is shutting down")));
  }

  /// Calls that were ended because their client read too slowly.
  public long slowCalls() {
    return slowCalls.get();
  }

  private final class Call<R> extends ServerCall.Listener<Supplier<R>> {
    private final ServerCall<?, Encoded> call;
    private final Outbox outbox;
    private final AccessControl.Permit permit;
    private final Subscription<R> subscription;
    private int seconds;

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
      try {
        CompletableFuture.runAsync(subscription.request(request.get()), thread)
            .orTimeout(APPLY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
        subscription.applied();
        call.request(1);
      } catch (StatusRuntimeException e) {
        thread.execute(() -> outbox.end(e.getStatus()));
      }
    }

    @Override
    public void onReady() {
      thread.execute(
          () -> {
            outbox.drain();
            subscription.ready();
          });
    }

    @Override
    public void onCancel() {
      onComplete();
    }

    @Override
    public void onComplete() {
      calls.remove(this);
      thread.execute(outbox::closed);
      thread.execute(subscription.closed());
      permit.release();
    }

    void everySecond() {
      outbox.everySecond();
      if (permit.isRevoked()) {
        outbox.abort(Status.UNAUTHENTICATED.withDescription("the token was revoked"));
      } else if (++seconds % PING_SECONDS == 0) {
        subscription.ping();
      }
    }
  }
}
