package org.vexor.solana.http;

import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;

/// Moves work between event loops and threads that may block.
public final class Futures {
  /// A step that may block.
  @FunctionalInterface
  public interface Blocking<T> {
    T run() throws IOException;
  }

  private Futures() {}

  public static <T> CompletableFuture<T> onVirtualThread(Blocking<T> step) {
    var result = new CompletableFuture<T>();
    var _ =
        Thread.startVirtualThread(
            () -> {
              try {
                boolean _ = result.complete(step.run());
              } catch (IOException | RuntimeException e) {
                boolean _ = result.completeExceptionally(e);
              }
            });
    return result;
  }

  /// Runs a step on this thread, and returns its result or its `IOException`.
  public static <T> CompletableFuture<T> now(Blocking<T> step) {
    try {
      return CompletableFuture.completedFuture(step.run());
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /// Runs a task on an event loop, at once if this is its thread.
  ///
  /// @return false if the loop has stopped
  public static boolean runOn(EventExecutor loop, Runnable task) {
    if (loop.inEventLoop()) {
      task.run();
      return true;
    }
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException _) {
      return false;
    }
  }

  /// Waits for a future that has its own deadline, and throws its failure.
  public static <T> T await(CompletableFuture<T> future) throws IOException, InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException e) {
      switch (cause(e)) {
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case Error failure -> throw failure;
        default -> throw new IOException(e);
      }
    }
  }

  /// Removes the wrapper that a future adds to a failure.
  public static Throwable cause(Throwable failure) {
    boolean isWrapper =
        failure instanceof CompletionException || failure instanceof ExecutionException;
    Throwable cause = failure.getCause();
    return isWrapper && cause != null ? cause : failure;
  }
}
