package org.vexor.testkit.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.nio.file.Path;
import java.util.Arrays;

/// Moves the calling thread into another network namespace until it is closed. Sockets opened
/// meanwhile stay in that namespace.
///
/// ```java
/// try (var _ = NetworkNamespace.enter(Path.of("/run/netns/lab"))) { socket = open(); }
/// ```
///
/// Enter and close it on the same platform thread. Needs CAP_SYS_ADMIN.
public final class NetworkNamespace implements AutoCloseable {
  private static final int CLONE_NEWNET = 0x40000000;
  private static final int O_CLOEXEC = 0x80000;
  private static final Path CURRENT = Path.of("/proc/thread-self/ns/net");

  private final Thread thread = Thread.currentThread();
  private final int original;
  private boolean isClosed;

  private NetworkNamespace(int original) {
    this.original = original;
  }

  /// Enters a namespace.
  ///
  /// @param path such as /run/netns/NAME or /proc/PID/ns/net
  /// @throws IllegalStateException if it does not exist, or without CAP_SYS_ADMIN
  public static NetworkNamespace enter(Path path) {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException("a virtual thread cannot enter a network namespace");
    }
    int target = open(path);
    var entered = new NetworkNamespace(open(CURRENT));
    switchTo(target);
    return entered;
  }

  /// Returns the thread to its original namespace. Idempotent.
  ///
  /// @throws IllegalStateException if called on another thread
  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    if (Thread.currentThread() != thread) {
      throw new IllegalStateException(
          "only " + thread + ", which entered the network namespace, can leave it");
    }
    isClosed = true;
    switchTo(original);
  }

  private static int open(Path path) {
    try (Arena arena = Arena.ofConfined()) {
      int descriptor = call("open", arena.allocateFrom(path.toString()), O_CLOEXEC);
      if (descriptor < 0) {
        throw new IllegalStateException("cannot open the network namespace " + path);
      }
      return descriptor;
    }
  }

  /// Enters the namespace of a file descriptor, and closes the descriptor.
  private static void switchTo(int descriptor) {
    int result = call("setns", descriptor, CLONE_NEWNET);
    call("close", descriptor);
    if (result < 0) {
      throw new IllegalStateException("cannot enter a network namespace; it needs CAP_SYS_ADMIN");
    }
  }

  /// Calls a function of the C library, whose arguments are integers and pointers.
  private static int call(String function, Object... arguments) {
    MemoryLayout[] layouts =
        Arrays.stream(arguments)
            .map(argument -> argument instanceof Integer ? JAVA_INT : ADDRESS)
            .toArray(MemoryLayout[]::new);
    Linker linker = Linker.nativeLinker();
    try {
      return (int)
          linker
              .downcallHandle(
                  linker.defaultLookup().findOrThrow(function),
                  FunctionDescriptor.of(JAVA_INT, layouts))
              .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + function, e);
    }
  }
}
