package org.vexor.masque.proxy.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.concurrent.TimeUnit;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.proxy.limit.Allowance;

/// Applies a client's byte rate limit to a TCP tunnel by back-pressure, in both directions, and the
/// link's stated capacity to its writes. Confined to the stream's event loop.
final class ThrottledStream implements ServerStream {
  private final ServerStream stream;
  private final Allowance allowance;
  private final Throttle readThrottle;
  private final Throttle writeThrottle;
  private boolean isReadingRequested = true;

  /// Wraps `stream`, and counts its traffic against a rate limit.
  ///
  /// @param allowance the client's rate limit
  /// @param onWritable called when writing may resume after a pause
  ThrottledStream(ServerStream stream, Allowance allowance, Runnable onWritable) {
    this.stream = stream;
    this.allowance = allowance;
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
    readThrottle.pause(charge(length));
    if (readThrottle.isPaused) {
      stream.setReading(false);
    }
  }

  /// Counts bytes against the rate limit, and returns the necessary pause in nanoseconds.
  private long charge(int length) {
    return allowance.isLimited() ? allowance.charge(length, System.nanoTime()) : 0;
  }

  boolean isWritePaused() {
    return writeThrottle.isPaused;
  }

  @Override
  public void write(ByteBuf bytes) {
    int length = bytes.readableBytes();
    writeThrottle.pause(Math.max(charge(length), stream.chargeLinkCapacity(length)));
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

    /// Starts or extends a pause, unless `delayNs` is 0.
    private void pause(long delayNs) {
      if (delayNs <= 0) {
        return;
      }
      resumeAtNs = System.nanoTime() + delayNs;
      if (!isPaused) {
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
