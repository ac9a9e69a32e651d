package org.vexor.masque.proxy.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.proxy.limit.ClientRateLimiter;

/// Applies a client's byte rate limit to a TCP tunnel by back-pressure, in both directions.
/// Confined to the stream's event loop.
final class ThrottledStream implements ServerStream {
  private final ServerStream stream;
  private final ClientRateLimiter rateLimiter;
  private final Throttle readThrottle;
  private final Throttle writeThrottle;
  private boolean isReadingRequested = true;

  /// Wraps `stream`, and counts its traffic against a rate limit.
  ///
  /// @param rateLimiter the client's rate limit
  /// @param onWritable called when writing may resume after a pause
  ThrottledStream(ServerStream stream, ClientRateLimiter rateLimiter, Runnable onWritable) {
    this.stream = stream;
    this.rateLimiter = rateLimiter;
    readThrottle = new Throttle(() -> stream.setReading(isReadingRequested));
    writeThrottle =
        new Throttle(
            () -> {
              if (stream.isWritable()) {
                onWritable.run();
              }
            });
  }

  /// Counts bytes received from the client against the rate limit, and pauses reading if the limit
  /// is exceeded.
  void received(int length) {
    readThrottle.charge(length);
    if (readThrottle.isPaused) {
      stream.setReading(false);
    }
  }

  boolean isWritePaused() {
    return writeThrottle.isPaused;
  }

  @Override
  public void write(ByteBuf bytes) {
    writeThrottle.charge(bytes.readableBytes());
    stream.write(bytes);
  }

  @Override
  public boolean isWritable() {
    return !writeThrottle.isPaused && stream.isWritable();
  }

  @Override
  public void setReading(boolean enabled) {
    isReadingRequested = enabled;
    stream.setReading(enabled && !readThrottle.isPaused);
  }

  @Override
  public HttpVersion version() {
    return stream.version();
  }

  @Override
  public EventLoop eventLoop() {
    return stream.eventLoop();
  }

  @Override
  public ByteBufAllocator allocator() {
    return stream.allocator();
  }

  @Override
  public void respond(ResponseHead head, boolean last) {
    stream.respond(head, last);
  }

  @Override
  public void flush() {
    stream.flush();
  }

  @Override
  public void finish() {
    stream.finish();
  }

  @Override
  public void abort(StreamError error) {
    stream.abort(error);
  }

  @Override
  public void stopReceiving(StreamError error) {
    stream.stopReceiving(error);
  }

  @Override
  public boolean isOpen() {
    return stream.isOpen();
  }

  /// The throttling state of one direction.
  private final class Throttle {
    private final Runnable onResume;
    private boolean isPaused;
    private long resumeAtNs;

    private Throttle(Runnable onResume) {
      this.onResume = onResume;
    }

    /// Counts `length` bytes against the rate limit, and starts or extends a pause if necessary.
    private void charge(int length) {
      if (!rateLimiter.isLimited()) {
        return;
      }
      long nowNs = System.nanoTime();
      long delayNs = rateLimiter.charge(length, nowNs);
      resumeAtNs = nowNs + delayNs;
      if (delayNs > 0 && !isPaused) {
        isPaused = true;
        scheduleResume(delayNs);
      }
    }

    private void scheduleResume(long delayNs) {
      var _ = stream.eventLoop().schedule(this::resumeIfDue, delayNs, TimeUnit.NANOSECONDS);
    }

    private void resumeIfDue() {
      long remainingNs = resumeAtNs - System.nanoTime();
      if (remainingNs > 0) {
        scheduleResume(remainingNs);
      } else {
        isPaused = false;
        onResume.run();
      }
    }
  }
}
