package org.vexor.masque.relay;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.channel.LoopTasks;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;

/// One of the two streams of a TCP tunnel. It passes its peer's bytes to the other side, and has
/// the one rule for how a tunnel ends:
///
/// - Bytes that were received are delivered first, within a bound.
/// - A FIN is sent only for a FIN.
/// - Every other ending is a reset.
///
/// Confined to its stream's event loop.
final class RelaySide implements StreamListener {
  /// The pause between the last bytes and a reset, which discards whatever is still in transit.
  private static final long RESET_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// The longest that a reset waits for a slow reader.
  private static final long MAX_DELIVERY_NS = TimeUnit.SECONDS.toNanos(5);

  /// A relay cannot see when its bytes are delivered, so it assumes this rate.
  private static final long SLOWEST_READER_BYTES_PER_SECOND = 16_000;

  private static final long MIN_LINGER_SECONDS = 2;

  /// Covers the megabytes that socket buffers and stream windows can hold.
  private static final long MAX_LINGER_SECONDS = 600;

  /// A closed socket that is sent nothing is detected no sooner after its FIN.
  private static final long MIN_ABANDONED_SECONDS = 55;

  private enum State {
    OPEN,
    FIN_RECEIVED,
    FIN_SENT,

    /// The peer has stopped reading, and may still send.
    STOPPED,

    /// The peer has sent its FIN, and stopped reading.
    GONE,

    /// A FIN has passed in both directions.
    FINISHED,
    RESET
  }

  private final RequestStream stream;
  private final StreamError error;
  private final RelaySide near;
  private final RelaySide other;

  /// Whether the stream is a TCP connection, so that no further relay follows.
  private final boolean isSocket;

  /// Present on the near side, until the outcome is reported.
  private Optional<TcpRelay.Outcome> outcome = Optional.empty();

  private State state = State.OPEN;
  private Optional<Future<?>> linger = Optional.empty();
  private long bytesWritten;
  private long bytesRead;

  /// For how long after `writtenNs` the slowest reader would still be reading, within
  /// [#MAX_DELIVERY_NS].
  private long deliveryNs;

  private long writtenNs;
  private long finSentNs;

  /// Creates the near side, which reports the outcome, and its [#other] side.
  ///
  /// @param error resets `stream` if `far` fails
  RelaySide(
      RequestStream stream,
      StreamError error,
      RequestStream far,
      boolean isFarASocket,
      TcpRelay.Outcome outcome) {
    this.stream = stream;
    this.error = error;
    this.outcome = Optional.of(outcome);
    isSocket = false;
    near = this;
    other = new RelaySide(far, isFarASocket, this);
  }

  private RelaySide(RequestStream stream, boolean isSocket, RelaySide near) {
    this.stream = stream;
    this.isSocket = isSocket;
    this.near = near;
    error = StreamError.CONNECT;
    other = near;
  }

  RelaySide other() {
    return other;
  }

  private boolean run(Runnable task) {
    return LoopTasks.run(stream.eventLoop(), task);
  }

  @Override
  public void data(ByteBuf bytes) {
    bytesRead += bytes.readableBytes();
    ByteBuf retained = bytes.retainedSlice();
    if (!other.run(() -> other.write(retained))) {
      retained.release();
    }
  }

  private boolean isSending() {
    return (state == State.OPEN || state == State.FIN_RECEIVED) && stream.isOpen();
  }

  private void write(ByteBuf bytes) {
    if (isSending()) {
      bytesWritten += bytes.readableBytes();
      long nowNs = nowNs();
      long readNs =
          TimeUnit.SECONDS.toNanos(bytes.readableBytes()) / SLOWEST_READER_BYTES_PER_SECOND;
      deliveryNs = Math.min(MAX_DELIVERY_NS, remainingDeliveryNs(nowNs) + readNs);
      writtenNs = nowNs;
      stream.write(bytes);
    } else {
      bytes.release();
    }
  }

  @Override
  public void dataRead() {
    other.run(other::flush);
  }

  private void flush() {
    stream.flush();
    if (isSending() && !stream.isWritable()) {
      other.run(() -> other.stream.setReading(false));
    }
  }

  @Override
  public void writable() {
    if (state != State.RESET) {
      other.run(() -> other.stream.setReading(true));
    }
  }

  @Override
  public void finished() {
    State next =
        switch (state) {
          case OPEN -> State.FIN_RECEIVED;
          case FIN_SENT -> State.FINISHED;
          case STOPPED -> State.GONE;
          case FIN_RECEIVED, GONE, FINISHED, RESET -> state;
        };
    if (next != state) {
      state = next;
      other.run(other::finish);
      endIfDone("finished");
    }
  }

  private void finish() {
    if (state != State.RESET) {
      finSentNs = nowNs();
      // Before the call, which can close the stream.
      state = isFinReceived() ? State.FINISHED : State.FIN_SENT;
      stream.finish();
      endIfDone("finished");
    }
  }

  private boolean isFinReceived() {
    return state == State.FIN_RECEIVED || state == State.GONE || state == State.FINISHED;
  }

  /// The other side's bytes are discarded from now on, since a blocked writer might never read.
  @Override
  public void stopped() {
    stopSending("stopped");
  }

  private void stopSending(String reason) {
    if (state == State.OPEN || state == State.FIN_RECEIVED) {
      // First, since the other side may pass on more bytes at once.
      state = state == State.OPEN ? State.STOPPED : State.GONE;
      writable();
      endIfDone(reason);
    }
  }

  @Override
  public void aborted(long code) {
    fail("ABORTED 0x" + Long.toHexString(code));
    stream.abort(StreamError.CANCELLED);
  }

  @Override
  public void closed() {
    if (isFinReceived()) {
      stopSending("closed");
    } else {
      fail("closed");
    }
  }

  private void endIfDone(String reason) {
    if (state == State.FINISHED) {
      end("finished", false);
    } else if (state == State.GONE) {
      if (this == near) {
        end(reason, false);
      }
      other.run(other::lingerAndStopReceiving);
    }
  }

  /// Called when the other side's peer has gone away after its FIN.
  ///
  /// The news makes the last relay close its socket, and a write by the remaining program then
  /// causes a reset that discards what is still queued for it. So the delay grows with the number
  /// of bytes. A program that only writes has been sent few bytes and is told soon. A program that
  /// reads sees the FIN.
  private void lingerAndStopReceiving() {
    if (state != State.FIN_SENT || linger.isPresent()) {
      return;
    }
    if (isSocket) {
      stream.stopReceiving(error);
      return;
    }
    long waitedSeconds = TimeUnit.NANOSECONDS.toSeconds(nowNs() - finSentNs);
    long seconds = lingerSeconds(bytesWritten);
    // Over HTTP/1.1, the next relay would take another minute to notice a clean close.
    boolean resets =
        stream.version() == HttpVersion.HTTP_1_1
            && waitedSeconds >= Math.max(seconds, MIN_ABANDONED_SECONDS);
    linger =
        schedule(
            TimeUnit.SECONDS.toNanos(Math.max(MIN_LINGER_SECONDS, seconds - waitedSeconds)),
            () -> {
              end("closed", this == near);
              if (resets) {
                stream.abort(error);
              } else {
                stream.stopReceiving(error);
              }
            });
  }

  private static long lingerSeconds(long bytesWritten) {
    return Math.min(
        MAX_LINGER_SECONDS, MIN_LINGER_SECONDS + bytesWritten / SLOWEST_READER_BYTES_PER_SECOND);
  }

  private void fail(String reason) {
    if (state != State.RESET) {
      state = State.RESET;
      other.run(other::reset);
      end(reason, this != near);
    }
  }

  private void reset() {
    if (state != State.RESET) {
      state = State.RESET;
      stream.flush();
      // Discarding would let an upload to the failed peer seem to succeed.
      stream.setReading(false);
      var _ = schedule(remainingDeliveryNs(nowNs()) + RESET_DELAY_NS, () -> stream.abort(error));
    }
  }

  private long remainingDeliveryNs(long nowNs) {
    return deliveryNs == 0 ? 0 : Math.max(0, deliveryNs - (nowNs - writtenNs));
  }

  private long nowNs() {
    return stream.eventLoop().ticker().nanoTime();
  }

  /// An event loop that shuts down closes its channels instead, which resets the unfinished ones.
  private Optional<Future<?>> schedule(long delayNs, Runnable task) {
    return stream.eventLoop().isShuttingDown()
        ? Optional.empty()
        : Optional.of(stream.eventLoop().schedule(task, delayNs, TimeUnit.NANOSECONDS));
  }

  private void end(String reason, boolean hasFarSideFailed) {
    linger.ifPresent(timer -> timer.cancel(false));
    near.run(() -> near.report(reason, hasFarSideFailed));
  }

  private void report(String reason, boolean hasFarSideFailed) {
    Optional<TcpRelay.Outcome> unreported = outcome;
    outcome = Optional.empty();
    unreported.ifPresent(each -> each.over(reason, hasFarSideFailed, bytesRead, bytesWritten));
  }
}
