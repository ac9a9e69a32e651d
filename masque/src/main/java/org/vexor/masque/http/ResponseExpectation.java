package org.vexor.masque.http;

import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Tracks a request that awaits its response, and ensures that the request's [ResponseHandler] is
/// called exactly once, at the latest after a timeout. Confined to the stream's event loop.
public final class ResponseExpectation {
  /// The response timeout. It leaves a proxy enough time to resolve a name and connect to the
  /// target.
  private static final long TIMEOUT_SECONDS = 30;

  private final ResponseHandler handler;
  private Optional<Future<?>> timeout = Optional.empty();
  private boolean isDone;

  public ResponseExpectation(ResponseHandler handler) {
    this.handler = handler;
  }

  /// Starts the response timeout. Call it when the request has been sent.
  public void begin(RequestStream stream) {
    timeout =
        Optional.of(
            stream
                .eventLoop()
                .schedule(
                    () ->
                        ended(
                            stream,
                            RequestFailure.Kind.STREAM,
                            0,
                            "timeout after " + TIMEOUT_SECONDS + " s"),
                    TIMEOUT_SECONDS,
                    TimeUnit.SECONDS));
  }

  private void markDone() {
    isDone = true;
    timeout.ifPresent(timer -> timer.cancel(false));
  }

  /// Passes a received response to the handler. Interim (1xx) responses are ignored.
  ///
  /// @param head the parsed response; empty if the header section is not a valid response, which
  ///   fails the request
  /// @return the stream's listener if the handler was given the final response, otherwise empty
  public Optional<StreamListener> received(RequestStream stream, Optional<ResponseHead> head) {
    if (isDone || head.filter(ResponseHead::isInterim).isPresent()) {
      return Optional.empty();
    }
    markDone();
    if (head.isEmpty()) {
      stream.abort(StreamError.MESSAGE);
      handler.failed(
          new RequestFailure(RequestFailure.Kind.MALFORMED, 0, "the response has no status"));
      return Optional.empty();
    }
    return Optional.of(handler.response(stream, head.get()));
  }

  /// Fails the request and aborts its stream, unless the handler has already been called.
  ///
  /// @param code the peer's HTTP error code, or 0
  /// @param reason a human-readable cause
  public void ended(RequestStream stream, RequestFailure.Kind kind, long code, String reason) {
    if (!isDone) {
      markDone();
      stream.abort(StreamError.CANCELLED);
      handler.failed(new RequestFailure(kind, code, "no response: " + reason));
    }
  }
}
