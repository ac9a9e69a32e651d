package org.vexor.linux.socket;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import org.vexor.linux.Errno;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.Syscall;

/// A named lock within a network namespace, which the kernel releases when its process dies: a
/// bound abstract Unix socket (unix(7)). Thread-safe.
public final class NamespaceLock implements AutoCloseable {
  private static final short AF_UNIX = 1;
  private static final int SOCK_STREAM_CLOEXEC = 1 | 0x80000;

  private final FileDescriptor socket;

  private NamespaceLock(FileDescriptor socket) {
    this.socket = socket;
  }

  /// Acquires the lock without waiting; empty if it is held.
  ///
  /// @throws org.vexor.linux.KernelException on any other failure
  public static Optional<NamespaceLock> tryAcquire(String name) {
    String what = "lock @" + name;
    FileDescriptor socket =
        FileDescriptor.own(
            Syscall.SOCKET.check(Syscall.SOCKET.call(AF_UNIX, SOCK_STREAM_CLOEXEC, 0), what), what);
    try (Arena arena = Arena.ofConfined()) {
      // sockaddr_un: the family, a zero byte for the abstract namespace, the name.
      MemorySegment address = arena.allocateFrom("\0\0\0" + name);
      address.set(ValueLayout.JAVA_SHORT_UNALIGNED, 0, AF_UNIX);
      long result = Syscall.BIND.call(socket.number(), address.address(), address.byteSize() - 1);
      if (result == 0) {
        return Optional.of(new NamespaceLock(socket));
      }
      socket.close();
      if (result != -Errno.EADDRINUSE) {
        long _ = Syscall.BIND.check(result, what);
      }
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
