package org.vexor.linux.process;

import java.lang.foreign.Arena;
import java.nio.file.Path;
import org.apiguardian.api.API;
import org.vexor.linux.FileDescriptor;
import org.vexor.linux.KernelException;
import org.vexor.linux.Syscall;

/// Moves the calling thread into another network namespace until it is closed. Sockets opened
/// meanwhile stay in that namespace.
///
/// ```java
/// try (var _ = NetworkNamespace.enter(Path.of("/run/netns/lab"))) { socket = open(); }
/// ```
///
/// Enter and close it on the same platform thread. Needs CAP_SYS_ADMIN.
@API(status = API.Status.MAINTAINED)
public final class NetworkNamespace implements AutoCloseable {
  private static final int CLONE_NEWNET = 0x40000000;
  private static final int O_CLOEXEC = 0x80000;
  private static final int AT_FDCWD = -100;
  private static final Path CURRENT = Path.of("/proc/thread-self/ns/net");

  private final Thread thread;
  private final FileDescriptor original;

  private NetworkNamespace(Thread thread, FileDescriptor original) {
    this.thread = thread;
    this.original = original;
  }

  /// Enters a namespace.
  ///
  /// @param path such as /run/netns/NAME or /proc/PID/ns/net
  /// @throws KernelException if it does not exist, or without CAP_SYS_ADMIN
  public static NetworkNamespace enter(Path path) {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException("a virtual thread cannot enter a network namespace");
    }
    FileDescriptor original = open(CURRENT);
    try (FileDescriptor target = open(path)) {
      setNamespace(target);
    } catch (KernelException e) {
      original.close();
      throw e;
    }
    return new NetworkNamespace(Thread.currentThread(), original);
  }

  private static void setNamespace(FileDescriptor namespace) {
    Syscall.SETNS.check(
        Syscall.SETNS.call(namespace.number(), CLONE_NEWNET), "entering " + namespace);
  }

  private static FileDescriptor open(Path path) {
    try (Arena arena = Arena.ofConfined()) {
      long number =
          Syscall.OPENAT.call(
              AT_FDCWD, arena.allocateFrom(path.toString()).address(), O_CLOEXEC, 0);
      Syscall.OPENAT.check(number, "opening namespace " + path);
      return FileDescriptor.own(number, "network namespace " + path);
    }
  }

  /// Returns the thread to its original namespace. Idempotent.
  ///
  /// @throws IllegalStateException if called on another thread
  @Override
  public void close() {
    if (!original.isOpen()) {
      return;
    }
    if (Thread.currentThread() != thread) {
      throw new IllegalStateException(
          "only " + thread + ", which entered the network namespace, can leave it");
    }
    setNamespace(original);
    original.close();
  }
}
