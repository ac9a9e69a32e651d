package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The response to one JSON-RPC request, which is a single call or a batch, as a stream of JSON.
/// Reading the stream executes the calls, and yields their responses in request order. Later calls
/// are started early, up to [#MAX_CALLS_IN_PROGRESS] calls at a time, so that their round trips to
/// the upstream RPC node overlap. Not thread-safe.
final class BatchResponse extends InputStream {
  private static final System.Logger LOG = System.getLogger(BatchResponse.class.getName());
  private static final int MAX_CALLS_IN_PROGRESS = 16;

  private final List<Call> calls;
  private final boolean isArray;
  private final Runnable onClose;

  /// The calls that were started early, by their index in the request. An element is null if its
  /// call has not been started early, or if the reader has already reached its response.
  private final List<@Nullable CompletableFuture<Supplier<RpcOutcome>>> startedCalls;

  /// The outcomes of the finished calls that have [Call#keepsOutcome] set, by index.
  private final Map<Integer, RpcOutcome> keptOutcomes = new HashMap<>();

  private InputStream currentPart = InputStream.nullInputStream();
  private int nextIndex;
  private boolean isEnded;
  private int rateLimitedCount;
  private long retryAfterSeconds;

  /// One call of the request.
  ///
  /// @param isConcurrent whether the call may start before the earlier calls have finished
  /// @param keepsOutcome whether [BatchResponse#failureResponse] reports the call's own outcome
  /// @param body starts the call, and returns the step that finishes it. That step runs in request
  ///   order, and has an effect only if `keepsOutcome` is set.
  record Call(
      JsonNode id,
      boolean isConcurrent,
      boolean keepsOutcome,
      Supplier<Supplier<RpcOutcome>> body) {}

  /// Creates the response without executing any call.
  ///
  /// @param isArray true if the request was a batch, whose responses form a JSON array
  /// @param onClose runs each time the stream is closed
  BatchResponse(List<Call> calls, boolean isArray, Runnable onClose) {
    this.onClose = onClose;
    this.calls = calls;
    this.isArray = isArray;
    startedCalls = new ArrayList<>(Collections.nCopies(calls.size(), null));
  }

  /// The `Retry-After` value in seconds if a rate limit refused every call; otherwise empty. Valid
  /// only after the stream has been read to its end.
  OptionalLong retryAfter() {
    return rateLimitedCount == calls.size()
        ? OptionalLong.of(retryAfterSeconds)
        : OptionalLong.empty();
  }

  @Override
  public int read() throws IOException {
    byte[] singleByte = new byte[1];
    return readNBytes(singleByte, 0, 1) == 0 ? -1 : singleByte[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    int read = currentPart.read(target, offset, length);
    while (read < 0 && !isEnded) {
      currentPart.close();
      currentPart = nextPart();
      read = currentPart.read(target, offset, length);
    }
    return read;
  }

  /// Executes or awaits the next call, and returns its response with the preceding array
  /// punctuation. After the last call, returns the closing bracket of a batch.
  private InputStream nextPart() {
    if (nextIndex == calls.size()) {
      isEnded = true;
      return streamOf(isArray ? "]" : "");
    }
    int index = nextIndex++;
    for (int i = index + 1; i < Math.min(calls.size(), index + MAX_CALLS_IN_PROGRESS); i++) {
      if (startedCalls.get(i) == null && calls.get(i).isConcurrent()) {
        startedCalls.set(
            i, CompletableFuture.supplyAsync(calls.get(i).body(), Thread::startVirtualThread));
      }
    }
    Call call = calls.get(index);
    var startedCall = startedCalls.set(index, null);
    RpcOutcome outcome;
    try {
      // Every call has a timeout.
      outcome = (startedCall == null ? call.body().get() : startedCall.join()).get();
    } catch (RuntimeException e) {
      outcome = internalError(e);
    }
    if (call.keepsOutcome() && !(outcome instanceof RpcOutcome.Streamed)) {
      keptOutcomes.put(index, outcome);
    }
    if (outcome.retryAfter().isPresent()) {
      rateLimitedCount++;
      retryAfterSeconds = outcome.retryAfter().getAsLong();
    }
    return new SequenceInputStream(
        streamOf(!isArray ? "" : index == 0 ? "[" : ","),
        outcome instanceof RpcOutcome.Streamed(InputStream body)
            ? body
            : streamOf(outcome.response(call.id()).toString()));
  }

  /// Logs an unexpected failure, and returns the client's error.
  static RpcOutcome internalError(Throwable failure) {
    LOG.log(System.Logger.Level.WARNING, "a JSON-RPC call failed", failure);
    return RpcOutcome.error(RpcOutcome.INTERNAL_ERROR, "Internal error");
  }

  /// Returns a replacement for a response that cannot be delivered whole. Calls that have already
  /// taken effect keep their outcome, and all others fail with an internal error with this message.
  String failureResponse(String message) {
    RpcOutcome failure = RpcOutcome.error(RpcOutcome.INTERNAL_ERROR, message);
    var text = isArray ? new StringJoiner(",", "[", "]") : new StringJoiner("");
    for (int i = 0; i < calls.size(); i++) {
      text.add(keptOutcomes.getOrDefault(i, failure).response(calls.get(i).id()).toString());
    }
    return text.toString();
  }

  private static InputStream streamOf(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Discards the unread responses. No further calls are started.
  @Override
  public void close() {
    isEnded = true;
    onClose.run();
    discard(currentPart);
    for (int i = nextIndex; i < calls.size(); i++) {
      var startedCall = startedCalls.set(i, null);
      if (startedCall != null && !calls.get(i).keepsOutcome()) {
        var _ =
            startedCall.thenAccept(
                finish -> {
                  if (finish.get() instanceof RpcOutcome.Streamed(InputStream body)) {
                    discard(body);
                  }
                });
      }
    }
  }

  private static void discard(InputStream body) {
    try {
      body.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot close an upstream response", e);
    }
  }
}
