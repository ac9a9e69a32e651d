package org.vexor.testkit;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/// Runs a task on several threads at once.
public final class Concurrently {
  private Concurrently() {}

  /// Passes each thread's index to `task`, and waits for all. Fails if any of them fails.
  public static void run(int threads, IntConsumer task) {
    var start = new Phaser(threads);
    CompletableFuture.allOf(
            IntStream.range(0, threads)
                .mapToObj(
                    index ->
                        CompletableFuture.runAsync(
                            () -> {
                              start.arriveAndAwaitAdvance();
                              task.accept(index);
                            },
                            Thread.ofPlatform().daemon()::start))
                .toArray(CompletableFuture[]::new))
        .join();
  }
}
