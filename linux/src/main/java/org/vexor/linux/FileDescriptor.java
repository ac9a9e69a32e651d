package org.vexor.linux;

import java.util.concurrent.atomic.AtomicInteger;

/// Owns an open file descriptor. Closing is idempotent, so a number that the kernel has since
/// reused is never closed by mistake.
///
/// Any thread may close it, but the owner must ensure that no other thread is still using the
/// number.
public final class FileDescriptor implements AutoCloseable {
  private static final int CLOSED = -1;

  private final AtomicInteger number;
  private final String description;

  private FileDescriptor(int number, String description) {
    this.number = new AtomicInteger(number);
    this.description = description;
  }

  /// Takes ownership of a descriptor returned by a system call.
  ///
  /// @param description for error messages, such as "AF_XDP socket of eth0 queue 0"
  public static FileDescriptor own(long number, String description) {
    if (number < 0) {
      throw new IllegalArgumentException(description + ": invalid file descriptor " + number);
    }
    return new FileDescriptor(Math.toIntExact(number), description);
  }

  /// Returns the descriptor number.
  ///
  /// @throws IllegalStateException if it is closed
  public int number() {
    int current = number.getPlain();
    if (current == CLOSED) {
      throw new IllegalStateException(description + " is closed");
    }
    return current;
  }

  public boolean isOpen() {
    return number.get() != CLOSED;
  }

  /// Closes the descriptor. Errors of close(2) are ignored: the descriptor is released regardless,
  /// and no writes are buffered.
  @Override
  public void close() {
    int current = number.getAndSet(CLOSED);
    if (current != CLOSED) {
      long _ = Syscall.CLOSE.call(current);
    }
  }

  @Override
  public String toString() {
    return description + " (fd " + number.get() + ")";
  }
}
