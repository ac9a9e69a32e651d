package org.vexor.gateway.host;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Blocking I/O on the pipes of a child process, which have no timeout of their own.
@FunctionalInterface
interface ProcessIo<T> {
  Duration DEFAULT_TIMEOUT = Duration.ofSeconds(20);

  T run() throws IOException;

  /// Runs `io` on another thread and waits for it. The wait is uninterruptible, so that an
  /// interrupted thread can still restore the host's settings.
  ///
  /// @throws TimeoutException after killing the process and its descendants
  static <T> T await(Process process, Duration timeout, ProcessIo<T> io)
      throws IOException, TimeoutException {
    var result = new CompletableFuture<T>();
    Thread.ofPlatform()
        .daemon()
        .name("process-io")
        .start(
            () -> {
              try {
                result.complete(io.run());
              } catch (IOException | RuntimeException e) {
                result.completeExceptionally(e);
              }
            });
    try {
      return result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
    } catch (CompletionException e) {
      kill(process);
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case TimeoutException _ ->
            throw new TimeoutException("timed out after " + timeout.toSeconds() + " s");
        case null, default -> throw e;
      }
    }
  }

  /// Kills a process and its descendants.
  static void kill(Process process) {
    List<ProcessHandle> descendants = process.descendants().toList();
    // Process.destroyForcibly() would also close the pipes, which another thread may be using.
    process.toHandle().destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }
}
