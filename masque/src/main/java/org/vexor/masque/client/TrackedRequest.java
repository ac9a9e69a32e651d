package org.vexor.masque.client;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// A [MovableRequest] on one connection, from when it is sent until its stream closes. Thread-safe.
final class TrackedRequest implements ResponseHandler {
  private final MovableRequest tunnel;
  private final AtomicReference<State> state = new AtomicReference<>(State.PENDING);

  private enum State {
    PENDING,
    /// The handler is processing the response.
    RESPONDING,
    RESPONDED,
    FAILED
  }

  TrackedRequest(MovableRequest tunnel) {
    this.tunnel = tunnel;
  }

  @Override
  public StreamListener response(RequestStream stream, ResponseHead head) {
    if (!state.compareAndSet(State.PENDING, State.RESPONDING)) {
      stream.abort(StreamError.CANCELLED);
      return NoopStreamListener.STREAM;
    }
    try {
      return tunnel.response(stream, head);
    } finally {
      state.set(State.RESPONDED);
    }
  }

  /// Fails the request if it still awaits its response. A later response is discarded.
  @Override
  public void failed(RequestFailure failure) {
    if (state.compareAndSet(State.PENDING, State.FAILED)) {
      tunnel.failed(failure);
    }
  }

  boolean isOpen() {
    return switch (Objects.requireNonNull(state.get())) {
      case PENDING, RESPONDING -> true;
      case RESPONDED -> tunnel.isOpen();
      case FAILED -> false;
    };
  }

  /// Moves the tunnel if it is established.
  void move(String reason) {
    if (state.get() == State.RESPONDED && tunnel.isOpen()) {
      tunnel.move(reason);
    }
  }
}
