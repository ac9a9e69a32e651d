package org.vexor.masque.relay;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.apiguardian.api.API;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// Relays a TCP tunnel between two request streams, which may be on different event loops. It
/// propagates back-pressure, half-closure and aborts from each stream to the other. The "near"
/// stream is the client's, and the "far" stream leads towards the target.
@API(status = API.Status.INTERNAL)
public final class StreamRelay {
  private final Side near;
  private final Side far;
  private final TcpRelay.Outcome outcome;

  /// Creates a relay. The caller must attach [#clientListener()] and [#targetListener()] to the
  /// streams as their listeners.
  ///
  /// @param near the client's stream
  /// @param far the stream towards the target
  /// @param outcome notified when the client's stream closes, on that stream's event loop
  public StreamRelay(RequestStream near, RequestStream far, TcpRelay.Outcome outcome) {
    this.near = new Side(near, true);
    this.far = new Side(far, false);
    this.near.other = Optional.of(this.far);
    this.far.other = Optional.of(this.near);
    this.outcome = outcome;
  }

  /// The listener for the client's stream.
  public StreamListener clientListener() {
    return near;
  }

  /// @deprecated use [#clientListener]
  @Deprecated(since = "0.3.0")
  public StreamListener near() {
    return clientListener();
  }

  /// The listener for the stream towards the target.
  public StreamListener targetListener() {
    return far;
  }

  /// @deprecated use [#targetListener]
  @Deprecated(since = "0.3.0")
  public StreamListener far() {
    return targetListener();
  }

  /// The listener and state of one of the two streams. Its fields are confined to that stream's
  /// event loop.
  private final class Side implements StreamListener {
    private final RequestStream stream;
    private final boolean isClientSide;
    private Optional<Side> other = Optional.empty();

    /// Whether reading from the other stream is paused until this stream is writable again.
    private boolean isBackPressured;

    /// Whether this stream's peer has stopped reading.
    private boolean stopped;

    /// Whether this stream's peer has closed its sending direction cleanly.
    private boolean finished;

    private String abortReason = "";
    private long bytesWritten;
    private long bytesRead;

    private Side(RequestStream stream, boolean isClientSide) {
      this.isClientSide = isClientSide;
      this.stream = stream;
    }

    private Side other() {
      return other.orElseThrow();
    }

    private void runOnEventLoop(Runnable task) {
      if (stream.eventLoop().inEventLoop()) {
        task.run();
        return;
      }
      try {
        stream.eventLoop().execute(task);
      } catch (RejectedExecutionException _) {
        // The event loop has shut down, which closed the stream.
      }
    }

    @Override
    public void data(ByteBuf bytes) {
      bytesRead += bytes.readableBytes();
      ByteBuf retained = bytes.retainedSlice();
      other().runOnEventLoop(() -> other().write(retained));
    }

    private void write(ByteBuf bytes) {
      if (stopped || !stream.isOpen()) {
        bytes.release();
      } else {
        bytesWritten += bytes.readableBytes();
        stream.write(bytes);
      }
    }

    @Override
    public void dataRead() {
      other().runOnEventLoop(other()::flush);
    }

    private void flush() {
      stream.flush();
      if (!stream.isWritable() && stream.isOpen() && !stopped && !isBackPressured) {
        isBackPressured = true;
        other().runOnEventLoop(() -> other().stream.setReading(false));
      }
    }

    @Override
    public void writable() {
      if (isBackPressured) {
        isBackPressured = false;
        other().runOnEventLoop(() -> other().stream.setReading(true));
      }
    }

    @Override
    public void finished() {
      finished = true;
      other().runOnEventLoop(other().stream::finish);
      stopOtherIfGone();
    }

    @Override
    public void aborted(long code) {
      abortReason = "ABORTED 0x" + Long.toHexString(code);
      stream.abort(StreamError.CANCELLED);
      other().runOnEventLoop(() -> other().stream.abort(StreamError.CONNECT));
    }

    @Override
    public void stopped() {
      stopped = true;
      writable();
      stopOtherIfGone();
    }

    /// Once this stream's peer neither sends nor reads, the other stream's data has no receiver.
    private void stopOtherIfGone() {
      if (stopped && finished) {
        other().runOnEventLoop(other()::stopReceivingLater);
      }
    }

    private void stopReceivingLater() {
      Runnable stop =
          () -> {
            if (!finished) {
              stream.stopReceiving(StreamError.CANCELLED);
            }
          };
      if (!finished) {
        Linger.schedule(stream, bytesWritten, stop);
      }
    }

    @Override
    public void closed() {
      if (!finished) {
        other().runOnEventLoop(() -> other().stream.abort(StreamError.CONNECT));
      }
      stopped = true;
      stopOtherIfGone();
      if (isClientSide) {
        outcome.over(
            abortReason.isEmpty() ? "finished" : abortReason, false, bytesRead, bytesWritten);
      }
    }
  }
}
