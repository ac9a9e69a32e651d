package org.vexor.serve.rpc;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.NullNode;
import io.netty.channel.EventLoop;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.vexor.base.MemoryBudget;
import org.vexor.serve.http.Refusals;
import org.vexor.solana.http.Futures;
import org.vexor.solana.rpc.RpcException;

/// Parses a JSON-RPC 2.0 request or batch, runs its calls and joins their responses. Thread-safe.
final class RpcDispatcher {
  static final int MAX_BATCH_SIZE = 100;
  static final int MAX_CALLS = MemoryBudget.RPC_CALLS.limit();

  /// The size from which a response is streamed. A shorter response is buffered completely.
  private static final int MAX_BUFFERED_BYTES = 128 << 10;

  /// The maximum size of a response over WebSocket, where responses cannot be streamed.
  private static final int MAX_MESSAGE_BYTES =
      (int) Math.min(8 << 20, MemoryBudget.RPC_MESSAGES.bytes() / 4);

  private static final int MAX_JSON_DEPTH = 32;

  /// The longest request that an event loop parses. It holds a call with the largest transaction.
  private static final int MAX_IMMEDIATE_BYTES = 6 << 10;

  /// The maximum number of concurrent calls for which [RpcMethods#buildsLargeResponse]. A further
  /// call waits up to [#LARGE_CALL_WAIT_SECONDS] for its turn.
  private static final int MAX_LARGE_CALLS = 4;

  private static final int LARGE_CALL_WAIT_SECONDS = 5;

  static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxNestingDepth(MAX_JSON_DEPTH).build())
                  .build())
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private final Refusals refusals;
  private final MessageBudget budget;
  private final CallLimiter<String> limiter = new CallLimiter<>(MAX_CALLS);
  private final Semaphore largeCallPermits = new Semaphore(MAX_LARGE_CALLS, true);

  /// The response to a request.
  ///
  /// @param start the first bytes of the response, or all of them if `rest` is empty; of length 0
  ///   if the request needs no response
  /// @param rest the remaining bytes; the caller must close the stream
  /// @param retryAfter the seconds to wait, present if a rate limit refused every call
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Reply(byte[] start, Optional<BatchResponse> rest, OptionalLong retryAfter) {}

  RpcDispatcher(Refusals refusals) {
    this(refusals, new MessageBudget((int) MemoryBudget.RPC_MESSAGES.bytes()));
  }

  RpcDispatcher(Refusals refusals, MessageBudget budget) {
    this.refusals = refusals;
    this.budget = budget;
  }

  /// Executes a request and returns the whole response as one WebSocket message; empty if the
  /// request needs no response.
  Optional<String> executeToString(byte[] request, RpcMethods methods) {
    Reply reply = reply(request, methods, Optional.empty());
    return reply.rest().isPresent()
        ? Optional.of(collect(reply.start(), reply.rest().get()))
        : Optional.of(new String(reply.start(), StandardCharsets.UTF_8))
            .filter(response -> !response.isEmpty());
  }

  /// Reads and closes a streamed response, and returns its text or an error response.
  private String collect(byte[] start, BatchResponse rest) {
    var text = new ByteArrayOutputStream();
    try (rest;
        MessageBudget.Reservation memory = budget.open()) {
      for (byte[] part = start; part.length > 0; part = rest.readNBytes(MAX_BUFFERED_BYTES)) {
        if (text.size() + part.length > MAX_MESSAGE_BYTES) {
          refusals.add(Refusals.Limit.MESSAGE_SIZE);
          return rest.failureResponse(
              "the response exceeds the WebSocket limit of %d bytes; use HTTP"
                  .formatted(MAX_MESSAGE_BYTES));
        }
        if (!memory.tryAddResponse(part.length)) {
          return rest.failureResponse(refuseForMemory());
        }
        text.writeBytes(part);
      }
      return text.toString(StandardCharsets.UTF_8);
    } catch (IOException e) {
      return incompleteResponse(rest, e);
    }
  }

  private String refuseForMemory() {
    refusals.add(Refusals.Limit.CONCURRENT_CALLS);
    return "the limit of %d bytes of memory for large messages is reached; retry later"
        .formatted(budget.maxBytes());
  }

  private static String incompleteResponse(BatchResponse response, IOException cause) {
    return response.failureResponse("the upstream response is incomplete: " + cause.getMessage());
  }

  /// A single call that is in progress on an event loop.
  ///
  /// @param release frees the call's concurrency permit; idempotent
  record StartedCall(JsonNode id, CompletableFuture<RpcOutcome> outcome, Runnable release) {
    /// Returns the response, which then owns the permit. Blocks if the outcome is streamed.
    Reply reply(RpcOutcome result) {
      if (result instanceof RpcOutcome.Streamed) {
        var call =
            new BatchResponse.Call(
                id, /* isConcurrent= */ false, /* keepsOutcome= */ false, () -> finished(result));
        return readStart(new BatchResponse(List.of(call), /* isArray= */ false, release));
      }
      release.run();
      byte[] text = result.response(id).toString().getBytes(StandardCharsets.UTF_8);
      return new Reply(text, Optional.empty(), result.retryAfter());
    }
  }

  /// Starts a request that is a single call and needs no thread. Returns empty, and has no effect,
  /// for any other request.
  Optional<StartedCall> startOnLoop(
      byte[] request, RpcMethods methods, Optional<InetSocketAddress> connection, EventLoop loop) {
    if (request.length > MAX_IMMEDIATE_BYTES) {
      return Optional.empty();
    }
    JsonNode call;
    try {
      call = MAPPER.readTree(request);
    } catch (IOException _) {
      return Optional.empty(); // reply() reports the error
    }
    JsonNode id = call.path("id");
    if (!isId(id) || !call.path("method").isTextual()) {
      return Optional.empty();
    }
    String method = call.path("method").textValue();
    var params = new RpcParams(call.path("params"), id, connection);
    return hasSideEffects(method)
        ? methods.sendAtOnce(params).map(submission -> completed(id, run(submission)))
        : methods.onLoop(method, params).map(loopCall -> start(method, id, loopCall, loop));
  }

  private static StartedCall completed(JsonNode id, RpcOutcome outcome) {
    return new StartedCall(id, CompletableFuture.completedFuture(outcome), () -> {});
  }

  private StartedCall start(String method, JsonNode id, RpcMethods.LoopCall call, EventLoop loop) {
    if (!limiter.tryAcquire(method)) {
      return completed(id, errorOf(new CallLimiter.LimitException(MAX_CALLS, "calls")));
    }
    CompletableFuture<RpcOutcome> outcome =
        CompletableFuture.completedFuture(loop)
            .thenCompose(call::start)
            .exceptionally(failure -> errorOf(Futures.cause(failure)));
    return new StartedCall(id, outcome, once(() -> limiter.release(method)));
  }

  private static Runnable once(Runnable action) {
    var hasRun = new AtomicBoolean();
    return () -> {
      if (!hasRun.getAndSet(true)) {
        action.run();
      }
    };
  }

  private static boolean isId(JsonNode id) {
    return id.isTextual() || id.isNumber() || id.isNull();
  }

  /// Executes a request or batch and returns its response, which may be streamed.
  Reply reply(byte[] request, RpcMethods methods, Optional<InetSocketAddress> connection) {
    int cost = MessageBudget.costOf(request);
    if (cost > budget.maxBytes()) {
      refusals.add(Refusals.Limit.MESSAGE_SIZE);
      return errorReply(
          RpcOutcome.INVALID_REQUEST,
          "the request has too many values for the limit of %d bytes of memory; split it"
              .formatted(budget.maxBytes()));
    }
    MessageBudget.Reservation memory = budget.open();
    if (!memory.tryAddRequest(cost)) {
      byte[] error = errorReply(RpcOutcome.TOO_MANY_REQUESTS, refuseForMemory()).start();
      return new Reply(error, Optional.empty(), OptionalLong.of(1));
    }
    boolean isStreamed = false;
    try {
      Reply reply = execute(request, methods, connection, memory::close);
      isStreamed = reply.rest().isPresent();
      return reply;
    } finally {
      if (!isStreamed) {
        memory.close();
      }
    }
  }

  private Reply execute(
      byte[] request,
      RpcMethods methods,
      Optional<InetSocketAddress> connection,
      Runnable onClose) {
    JsonNode root;
    try {
      root = MAPPER.readTree(request);
    } catch (StreamConstraintsException e) {
      refusals.add(Refusals.Limit.JSON_DEPTH);
      return errorReply(
          RpcOutcome.PARSE_ERROR,
          "Parse error: a value is too long, or nested deeper than the limit of " + MAX_JSON_DEPTH);
    } catch (IOException e) {
      return errorReply(RpcOutcome.PARSE_ERROR, "Parse error");
    }
    if (root.isArray() && (root.isEmpty() || root.size() > MAX_BATCH_SIZE)) {
      refusals.add(Refusals.Limit.BATCH_SIZE);
      return errorReply(
          RpcOutcome.INVALID_REQUEST,
          "a batch must have 1 to " + MAX_BATCH_SIZE + " requests, got " + root.size());
    }
    List<BatchResponse.Call> batch = new ArrayList<>();
    for (JsonNode callNode : root.isArray() ? root : List.of(root)) {
      parse(callNode, methods, connection).ifPresent(batch::add);
    }
    if (batch.isEmpty()) {
      return new Reply(new byte[0], Optional.empty(), OptionalLong.empty());
    }
    return readStart(new BatchResponse(batch, root.isArray(), onClose));
  }

  private static Reply readStart(BatchResponse response) {
    try {
      byte[] start = response.readNBytes(MAX_BUFFERED_BYTES);
      if (start.length == MAX_BUFFERED_BYTES) {
        return new Reply(start, Optional.of(response), OptionalLong.empty());
      }
      response.close();
      return new Reply(start, Optional.empty(), response.retryAfter());
    } catch (IOException e) {
      response.close();
      return textReply(incompleteResponse(response, e));
    }
  }

  private static Reply errorReply(int code, String message) {
    return textReply(RpcOutcome.error(code, message).response(NullNode.instance).toString());
  }

  private static Reply textReply(String text) {
    return new Reply(text.getBytes(StandardCharsets.UTF_8), Optional.empty(), OptionalLong.empty());
  }

  /// Parses one call. Returns empty for a notification (JSON-RPC 2.0 §4.1), which is a call without
  /// an ID; it is not executed and gets no response.
  private Optional<BatchResponse.Call> parse(
      JsonNode call, RpcMethods methods, Optional<InetSocketAddress> connection) {
    JsonNode id = call.path("id");
    boolean hasId = isId(id);
    if (!call.path("method").isTextual()) {
      return Optional.of(
          new BatchResponse.Call(
              hasId ? id : NullNode.instance,
              /* isConcurrent= */ false,
              /* keepsOutcome= */ true,
              () -> finished(RpcOutcome.error(RpcOutcome.INVALID_REQUEST, "Invalid request"))));
    }
    String method = call.path("method").textValue();
    var params = new RpcParams(call.path("params"), id, connection);
    return hasId
        ? Optional.of(
            new BatchResponse.Call(
                id,
                !methods.buildsLargeResponse(method),
                hasSideEffects(method),
                () ->
                    hasSideEffects(method)
                        ? prepare(method, params, methods)
                        : finished(callWithinLimits(method, params, methods))))
        : Optional.empty();
  }

  private static Supplier<RpcOutcome> finished(RpcOutcome outcome) {
    return () -> outcome;
  }

  private Supplier<RpcOutcome> prepare(String method, RpcParams params, RpcMethods methods) {
    try {
      RpcMethods.Completion completion = methods.prepare(method, params);
      return () -> run(completion);
    } catch (RpcParams.Invalid | IOException e) {
      return finished(errorOf(e));
    }
  }

  /// Whether a method changes state. Calls of such methods finish in the order of their batch, and
  /// only [SendTransactionMethod] limits their concurrency.
  private static boolean hasSideEffects(String method) {
    return method.equals("sendTransaction");
  }

  /// Runs a call, or refuses it if its concurrency limit is reached. A streamed response keeps its
  /// permit until the stream is closed.
  RpcOutcome callWithinLimits(String method, RpcParams params, RpcMethods methods) {
    boolean isLarge = methods.buildsLargeResponse(method);
    if (!(isLarge ? acquireLargeCallPermit() : limiter.tryAcquire(method))) {
      return errorOf(
          new CallLimiter.LimitException(isLarge ? MAX_LARGE_CALLS : MAX_CALLS, "calls"));
    }
    Runnable release = isLarge ? largeCallPermits::release : () -> limiter.release(method);
    boolean keepsPermit = false;
    try {
      RpcOutcome outcome = run(() -> methods.call(method, params));
      if (isLarge && outcome instanceof RpcOutcome.Result) {
        byte[] text = outcome.response(params.id()).toString().getBytes(StandardCharsets.UTF_8);
        outcome = new RpcOutcome.Streamed(new ByteArrayInputStream(text));
      }
      if (outcome instanceof RpcOutcome.Streamed(InputStream body)) {
        keepsPermit = true;
        return new RpcOutcome.Streamed(new PermitStream(body, release));
      }
      return outcome;
    } finally {
      if (!keepsPermit) {
        release.run();
      }
    }
  }

  private boolean acquireLargeCallPermit() {
    try {
      return largeCallPermits.tryAcquire(LARGE_CALL_WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// A response body that releases its concurrency permit when it is closed.
  private static final class PermitStream extends FilterInputStream {
    private final Runnable release;

    PermitStream(InputStream body, Runnable release) {
      super(body);
      this.release = once(release);
    }

    @Override
    public void close() throws IOException {
      release.run();
      super.close();
    }
  }

  private RpcOutcome run(RpcMethods.Completion call) {
    try {
      return call.run();
    } catch (RpcParams.Invalid | IOException e) {
      return errorOf(e);
    }
  }

  private RpcOutcome errorOf(Throwable failure) {
    return switch (failure) {
      case RpcParams.Invalid e -> e.outcome();
      case CallLimiter.LimitException e -> {
        refusals.add(Refusals.Limit.CONCURRENT_CALLS);
        yield RpcOutcome.error(RpcOutcome.TOO_MANY_REQUESTS, String.valueOf(e.getMessage()));
      }
      case RpcException e -> RpcOutcome.upstreamError(e);
      case IOException e ->
          RpcOutcome.error(RpcOutcome.INTERNAL_ERROR, String.valueOf(e.getMessage()));
      default -> BatchResponse.internalError(failure);
    };
  }
}
