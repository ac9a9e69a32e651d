package org.vexor.masque.relay;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.internal.LoopTasks;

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

  private final RequestStream stream;
  private final StreamError error;
  private final RelaySide near;
  private final RelaySide other;
  private final TcpRelay.Outcome outcome;

  /// Whether reading from the other stream is paused until this stream is writable again.
  private boolean isBackPressured;

  /// Whether this stream's peer has stopped reading.
  private boolean isStopped;

  private boolean isFinReceived;
  private boolean isFinSent;
  private boolean isReset;
  private boolean isReported;
  private Optional<Future<?>> linger = Optional.empty();
  private long bytesWritten;
  private long bytesRead;

  /// When the slowest reader would have all bytes that were written, within [#MAX_DELIVERY_NS].
  private long deliveredByNs = System.nanoTime();

  /// Creates the near side, which reports the outcome, and its [#other] side.
  ///
  /// @param error resets `stream` if `far` fails
  RelaySide(RequestStream stream, StreamError error, RequestStream far, TcpRelay.Outcome outcome) {
    this.stream = stream;
    this.error = error;
    this.outcome = outcome;
    near = this;
    other = new RelaySide(far, this);
  }

  private RelaySide(RequestStream stream, RelaySide near) {
    this.stream = stream;
    this.near = near;
    error = StreamError.CONNECT;
    outcome = near.outcome;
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
    return !isStopped && !isFinSent && stream.isOpen();
  }

  private void write(ByteBuf bytes) {
    if (isSending()) {
      bytesWritten += bytes.readableBytes();
      long nowNs = System.nanoTime();
      long readNs =
          TimeUnit.SECONDS.toNanos(bytes.readableBytes()) / SLOWEST_READER_BYTES_PER_SECOND;
      deliveredByNs = nowNs + Math.min(MAX_DELIVERY_NS, remainingDeliveryNs(nowNs) + readNs);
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
      isBackPressured = true;
      other.run(() -> other.stream.setReading(false));
    }
  }

  @Override
  public void writable() {
    if (isBackPressured && !isReset) {
      isBackPressured = false;
      other.run(() -> other.stream.setReading(true));
    }
  }

  @Override
  public void finished() {
    if (!isFinReceived && !isReset) {
      isFinReceived = true;
      other.run(other::finish);
      endIfDone("finished");
    }
  }

  private void finish() {
    isFinSent = true;
    stream.finish();
    endIfDone("finished");
  }

  /// The other side's bytes are discarded from now on, since a blocked writer might never read.
  @Override
  public void stopped() {
    stopSending("stopped");
  }

  private void stopSending(String reason) {
    isStopped = true;
    writable();
    endIfDone(reason);
  }

  @Override
  public void aborted(long code) {
    fail("ABORTED 0x" + Long.toHexString(code));
    stream.abort(StreamError.CANCELLED);
  }

  @Override
  public void closed() {
    if (isFinReceived) {
      stopSending("closed");
    } else {
      fail("closed");
    }
  }

  private void endIfDone(String reason) {
    if (isFinReceived && isFinSent) {
      end("finished", false);
    } else if (isFinReceived && isStopped) {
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
    if (isFinReceived || isReset || linger.isPresent()) {
      return;
    }
    if (stream instanceof SocketStream) {
      stream.stopReceiving(error); // this is the last relay
      return;
    }
    linger =
        schedule(
            TimeUnit.SECONDS.toNanos(lingerSeconds(bytesWritten)),
            () -> {
              end("closed", this == near);
              stream.stopReceiving(error);
            });
  }

  static long lingerSeconds(long bytesWritten) {
    return Math.min(
        MAX_LINGER_SECONDS, MIN_LINGER_SECONDS + bytesWritten / SLOWEST_READER_BYTES_PER_SECOND);
  }

  private void fail(String reason) {
    isStopped = true;
    if (!isReset) {
      isReset = true;
      other.run(other::reset);
      end(reason, this != near);
    }
  }

  private void reset() {
    if (!isReset) {
      isReset = true;
      stream.flush();
      // Discarding would let an upload to the failed peer seem to succeed.
      stream.setReading(false);
      var _ =
          schedule(
              remainingDeliveryNs(System.nanoTime()) + RESET_DELAY_NS, () -> stream.abort(error));
    }
  }

  private long remainingDeliveryNs(long nowNs) {
    return Math.max(0, deliveredByNs - nowNs);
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
    if (!isReported) {
      isReported = true;
      outcome.over(reason, hasFarSideFailed, bytesRead, bytesWritten);
    }
  }
}
