package org.vexor.base.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Counts the operations that fail for lack of a file descriptor, and logs them with a rate limit.
/// Thread-safe.
public final class FileDescriptors {
  /// How an operator raises the limit.
  public static final String REMEDY =
      "raise the open file limit with 'ulimit -n', or with LimitNOFILE= in the systemd unit";

  /// How long a listener pauses after a failed accept. The connection stays in the backlog, so an
  /// immediate retry would spin.
  public static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

  private static final long LOG_INTERVAL_NS = Duration.ofMinutes(1).toNanos();
  private static final long RECENT_NS = Duration.ofSeconds(10).toNanos();
  private static final System.Logger LOG = System.getLogger(FileDescriptors.class.getName());

  /// The instance of this process, whose threads all share one limit.
  public static final FileDescriptors PROCESS =
      new FileDescriptors(System::nanoTime, line -> LOG.log(System.Logger.Level.WARNING, line));

  private final LongSupplier clockNs;
  private final Consumer<String> log;
  private long failures;
  private String lastFailure = "";
  private long lastFailureNs;
  private long lastLogNs;

  public FileDescriptors(LongSupplier clockNs, Consumer<String> log) {
    this.clockNs = clockNs;
    this.log = log;
  }

  /// Records that an operation got no descriptor.
  ///
  /// @param operation completes "cannot …"
  public synchronized void recordFailure(String operation, Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    lastFailure = "cannot " + operation + ": " + cause.getMessage();
    lastFailureNs = clockNs.getAsLong();
    if (++failures == 1 || lastFailureNs - lastLogNs >= LOG_INTERVAL_NS) {
      lastLogNs = lastFailureNs;
      // The message of a KernelException already ends with the fix.
      log.accept(lastFailure.contains(REMEDY) ? lastFailure : lastFailure + "; " + REMEDY);
    }
  }

  /// Records a failed accept on a listener that is still open. The kernel's other causes are rare,
  /// and the JDK does not expose the errno, so every failure is counted.
  public void recordAcceptFailure(Object listener, Throwable failure) {
    recordFailure("accept connections on " + listener, failure);
  }

  /// Records a failed blocking accept, and parks the calling thread for [#ACCEPT_PAUSE].
  public void pauseAfterAcceptFailure(Object listener, Throwable failure) {
    recordAcceptFailure(listener, failure);
    LockSupport.parkNanos(ACCEPT_PAUSE.toNanos());
  }

  /// The number of failed operations.
  public synchronized long failures() {
    return failures;
  }

  /// Describes the latest failure, if it is less than ten seconds old.
  public synchronized Optional<String> recentFailure() {
    return failures > 0 && clockNs.getAsLong() - lastFailureNs < RECENT_NS
        ? Optional.of(lastFailure)
        : Optional.empty();
  }

  /// Reads the soft RLIMIT_NOFILE, which the JVM raises to the hard limit at start. Empty if the
  /// host is not Linux, or no descriptor is free to read it.
  public static OptionalLong limit() {
    try {
      return Files.readAllLines(Path.of("/proc/self/limits")).stream()
          .filter(line -> line.matches("Max open files +[0-9]+ .*"))
          .mapToLong(line -> Long.parseLong(line.split(" +", -1)[3]))
          .findFirst();
    } catch (IOException _) {
      return OptionalLong.empty();
    }
  }
}
