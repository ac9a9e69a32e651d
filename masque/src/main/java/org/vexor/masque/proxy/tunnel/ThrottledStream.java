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

/// Applies a client's byte rate limit to a TCP tunnel by back-pressure, in both directions.
/// Confined to the stream's event loop.
final class ThrottledStream implements ServerStream {
  private final ServerStream stream;
  private final Allowance allowance;
  private final Pause readPause;
  private final Pause writePause;
  private boolean reading = true;

  /// Wraps `stream`, and counts its traffic against a rate limit.
  ///
  /// @param allowance the client's rate limit
  /// @param writable called when writing may resume after a pause
  ThrottledStream(ServerStream stream, Allowance allowance, Runnable writable) {
    this.stream = stream;
    this.allowance = allowance;
    readPause = new Pause(() -> stream.setReading(reading));
    writePause =
        new Pause(
            () -> {
              if (stream.isWritable()) {
                writable.run();
              }
            });
  }

  /// Counts bytes received from the client against the rate limit, and pauses reading if the limit
  /// is exceeded.
  void received(int length) {
    readPause.charge(length);
    if (readPause.active) {
      stream.setReading(false);
    }
  }

  boolean isWritePaused() {
    return writePause.active;
  }

  @Override
  public void write(ByteBuf bytes) {
    writePause.charge(bytes.readableBytes());
    stream.write(bytes);
  }

  @Override
  public boolean isWritable() {
    return !writePause.active && stream.isWritable();
  }

  @Override
  public void setReading(boolean enabled) {
    reading = enabled;
    stream.setReading(enabled && !readPause.active);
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
  private final class Pause {
    private final Runnable resume;
    private boolean active;
    private long resumeAtNs;

    private Pause(Runnable resume) {
      this.resume = resume;
    }

    /// Counts `length` bytes against the rate limit, and starts or extends a pause if necessary.
    private void charge(int length) {
      if (!allowance.isLimited()) {
        return;
      }
      long nowNs = System.nanoTime();
      long delayNs = allowance.charge(length, nowNs);
      resumeAtNs = nowNs + delayNs;
      if (delayNs > 0 && !active) {
        active = true;
        schedule(delayNs);
      }
    }

    private void schedule(long delayNs) {
      var _ = stream.eventLoop().schedule(this::expire, delayNs, TimeUnit.NANOSECONDS);
    }

    private void expire() {
      long remainingNs = resumeAtNs - System.nanoTime();
      if (remainingNs > 0) {
        schedule(remainingNs);
      } else {
        active = false;
        resume.run();
      }
    }
  }
}
