package org.vexor.masque.http;

import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// A request whose response is due: sees to it that its [ResponseHandler] is told exactly one
/// thing. On the stream's event loop.
public final class ResponseExpectation {
  /// Longer than any proxy takes for a name and a connection.
  private static final long PATIENCE_SECONDS = 30;

  private final ResponseHandler handler;
  private Optional<Future<?>> patience = Optional.empty();
  private boolean over;

  public ResponseExpectation(ResponseHandler handler) {
    this.handler = handler;
  }

  /// The request was sent.
  public void begin(RequestStream stream) {
    patience =
        Optional.of(
            stream
                .eventLoop()
                .schedule(
                    () ->
                        ended(
                            stream,
                            RequestFailure.Kind.STREAM,
                            0,
                            "timeout after " + PATIENCE_SECONDS + " s"),
                    PATIENCE_SECONDS,
                    TimeUnit.SECONDS));
  }

  private void end() {
    over = true;
    patience.ifPresent(timer -> timer.cancel(false));
  }

  /// A header section came.
  ///
  /// @param head empty when it is no response
  /// @return who listens from now on; empty while nobody does
  public Optional<StreamListener> received(RequestStream stream, Optional<ResponseHead> head) {
    if (over || head.filter(ResponseHead::isInterim).isPresent()) {
      return Optional.empty();
    }
    end();
    if (head.isEmpty()) {
      stream.abort(StreamError.MESSAGE);
      handler.failed(
          new RequestFailure(RequestFailure.Kind.MALFORMED, 0, "the response has no status"));
      return Optional.empty();
    }
    return Optional.of(handler.response(stream, head.get()));
  }

  /// There will be no response.
  public void ended(RequestStream stream, RequestFailure.Kind kind, long code, String how) {
    if (!over) {
      end();
      stream.abort(StreamError.CANCELLED);
      handler.failed(new RequestFailure(kind, code, "no response: " + how));
    }
  }
}
