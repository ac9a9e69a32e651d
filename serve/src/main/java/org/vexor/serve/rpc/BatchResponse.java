package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The response to one JSON-RPC request, which is a single call or a batch, as a stream of JSON.
/// Reading the stream executes the calls, and yields their responses in request order. Later calls
/// are started early, up to [#MAX_AHEAD] calls at a time, so that their round trips to the upstream
/// RPC node overlap. Not thread-safe.
final class BatchResponse extends InputStream {
  private static final System.Logger LOG = System.getLogger(BatchResponse.class.getName());
  private static final int MAX_AHEAD = 16;

  private final List<Call> calls;
  private final boolean isArray;

  /// The calls that were started early, by their index in the request. An element is null if its
  /// call has not been started early, or if the reader has already reached its response.
  private final List<@Nullable CompletableFuture<RpcAnswer>> started;

  private InputStream current = InputStream.nullInputStream();
  private int nextIndex;
  private boolean isEnded;
  private int rateLimitedCount;
  private long retryAfterSeconds;

  /// One call of the request.
  ///
  /// @param isConcurrent whether the call may start before the earlier calls have finished
  /// @param body executes the call
  record Call(JsonNode id, boolean isConcurrent, Supplier<RpcAnswer> body) {}

  /// Creates the response without executing any call.
  ///
  /// @param isArray true if the request was a batch, whose responses form a JSON array
  BatchResponse(List<Call> calls, boolean isArray) {
    this.calls = calls;
    this.isArray = isArray;
    started = new ArrayList<>(Collections.nCopies(calls.size(), null));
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
    byte[] one = new byte[1];
    return readNBytes(one, 0, 1) == 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    int read = current.read(target, offset, length);
    while (read < 0 && !isEnded) {
      current.close();
      current = nextPart();
      read = current.read(target, offset, length);
    }
    return read;
  }

  /// Executes or awaits the next call, and returns its response with the preceding array
  /// punctuation. After the last call, returns the closing bracket of a batch.
  private InputStream nextPart() {
    if (nextIndex == calls.size()) {
      isEnded = true;
      return stream(isArray ? "]" : "");
    }
    int index = nextIndex++;
    for (int i = index + 1; i < Math.min(calls.size(), index + MAX_AHEAD); i++) {
      if (started.get(i) == null && calls.get(i).isConcurrent()) {
        started.set(
            i, CompletableFuture.supplyAsync(calls.get(i).body(), Thread::startVirtualThread));
      }
    }
    Call call = calls.get(index);
    CompletableFuture<RpcAnswer> startedCall = started.set(index, null);
    RpcAnswer answer;
    try {
      answer =
          startedCall == null ? call.body().get() : startedCall.join(); // every call has a timeout
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.WARNING, "a JSON-RPC call failed", e);
      answer = RpcAnswer.refused(RpcAnswer.INTERNAL, "Internal error");
    }
    if (answer.retryAfter().isPresent()) {
      rateLimitedCount++;
      retryAfterSeconds = answer.retryAfter().getAsLong();
    }
    return new SequenceInputStream(
        stream(!isArray ? "" : index == 0 ? "[" : ","),
        answer instanceof RpcAnswer.Streamed(InputStream body)
            ? body
            : stream(answer.response(call.id()).toString()));
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Discards the unread responses. No further calls are started.
  @Override
  public void close() {
    isEnded = true;
    discard(current);
    for (int i = nextIndex; i < calls.size(); i++) {
      CompletableFuture<RpcAnswer> startedCall = started.set(i, null);
      if (startedCall != null) {
        var _ =
            startedCall.thenAccept(
                answer -> {
                  if (answer instanceof RpcAnswer.Streamed(InputStream body)) {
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
