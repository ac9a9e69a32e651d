package org.vexor.base.net;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Reads a socket with one timeout for all reads. `SO_TIMEOUT` alone restarts with each read, so a
/// slow peer can extend it. Leaves `SO_TIMEOUT` set. Not thread-safe.
public final class DeadlineInputStream extends FilterInputStream {
  private final Socket socket;
  private final long deadlineNs;

  /// Starts the timeout.
  public DeadlineInputStream(Socket socket, Duration timeout) throws IOException {
    this(socket, socket.getInputStream(), timeout);
  }

  /// Starts the timeout.
  ///
  /// @param in a stream that reads from `socket`
  public DeadlineInputStream(Socket socket, InputStream in, Duration timeout) {
    super(in);
    this.socket = socket;
    deadlineNs = System.nanoTime() + timeout.toNanos();
  }

  @Override
  public int read() throws IOException {
    setRemainingTimeout();
    return in.read();
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    if (length == 0) {
      return 0; // readNBytes ends with an empty read, which must not time out
    }
    setRemainingTimeout();
    return in.read(bytes, offset, length);
  }

  private void setRemainingTimeout() throws IOException {
    long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
    if (remainingMs <= 0) {
      throw new SocketTimeoutException("Read timed out");
    }
    socket.setSoTimeout((int) Math.min(remainingMs, Integer.MAX_VALUE));
  }
}
