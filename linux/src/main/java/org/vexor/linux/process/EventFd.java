package org.vexor.linux.process;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.Syscall;

/// An eventfd(2), with which any thread can wake one that is blocked in a [PollSet].
public final class EventFd implements AutoCloseable {
  private static final int EFD_CLOEXEC = 0x80000;
  private static final int EFD_NONBLOCK = 0x800;

  private final Arena arena = Arena.ofShared();
  private final MemorySegment one = arena.allocateFrom(JAVA_LONG, 1);
  private final MemorySegment count = arena.allocate(JAVA_LONG);
  private final FileDescriptor file;

  /// Creates an unsignalled eventfd.
  public EventFd() {
    file =
        FileDescriptor.own(
            Syscall.EVENTFD2.check(
                Syscall.EVENTFD2.call(0, EFD_CLOEXEC | EFD_NONBLOCK), "opening an eventfd"),
            "eventfd");
  }

  /// Returns the descriptor to poll for POLLIN.
  public FileDescriptor file() {
    return file;
  }

  /// Signals the eventfd. Thread-safe.
  public void signal() {
    // EAGAIN means that the counter is saturated, so it is already signalled.
    long _ = Syscall.WRITE.call(file.number(), one.address(), Long.BYTES);
  }

  /// Resets the eventfd, and returns whether it was signalled. Call only on the polling thread.
  public boolean drain() {
    return Syscall.READ.call(file.number(), count.address(), Long.BYTES) == Long.BYTES;
  }

  @Override
  public void close() {
    if (file.isOpen()) {
      file.close();
      arena.close();
    }
  }
}
