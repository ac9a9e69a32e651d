package org.vexor.serve.stream;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.vexor.base.DiskThreads;
import org.vexor.base.Shutdown;

/// Runs file I/O tasks, such as reloading tokens and saving checkpoints, on a separate thread so
/// that they do not delay the streams. A failure is logged unless the task's previous run failed
/// with the same message, and [#failure] reports it until the task succeeds. Thread-safe.
final class Housekeeping implements AutoCloseable {
  interface Task {
    void run() throws IOException;
  }

  private static final System.Logger LOG = System.getLogger(Housekeeping.class.getName());
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final ScheduledExecutorService executor =
      Executors.newSingleThreadScheduledExecutor(DiskThreads.factory("stream-files"));

  /// The error message of each task whose latest run failed, by task description.
  private final Map<String, String> failures = new ConcurrentHashMap<>();

  /// Runs a task periodically.
  ///
  /// @param description a verb phrase that completes the error message "cannot …", such as "reload
  ///   the tokens"
  void runPeriodically(Duration period, String description, Task task) {
    var _ =
        executor.scheduleWithFixedDelay(
            () -> run(description, task),
            period.toMillis(),
            period.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  void runOnce(String description, Task task) {
    executor.execute(() -> run(description, task));
  }

  private void run(String description, Task task) {
    try {
      task.run();
      failures.remove(description);
    } catch (IOException | RuntimeException e) {
      String message = "cannot " + description + ": " + e.getMessage();
      if (!message.equals(failures.put(description, message))) {
        LOG.log(Level.WARNING, message);
      }
    }
  }

  /// The error message of one task whose latest run failed; empty if there is none.
  Optional<String> failure() {
    return failures.values().stream().findFirst();
  }

  @Override
  public void close() {
    executor.shutdown();
    if (!Shutdown.await(CLOSE_TIMEOUT, executor::awaitTermination)) {
      executor.shutdownNow();
    }
  }
}
