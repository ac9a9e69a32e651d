package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/// Checks a health check against the results of the jobs that it covers, which are observed without
/// the node's status. After a job has failed for 30 s, the check must fail with a true reason.
/// After all jobs have succeeded for 30 s, it must pass. Simulated runs are short, so shorter times
/// are required here, which implies both.
final class ReadinessInvariant {
  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long SUCCESS_NS = 8 * SECOND_NS;

  /// A job succeeds for as long as its results are at most this far apart.
  private static final long MAX_RESULT_INTERVAL_NS = 3 * SECOND_NS;

  private final LongSupplier clockNs;
  private final List<Job> jobs = new ArrayList<>();
  private int detectedFailures;

  /// A job, whose user reports each result.
  final class Job {
    private final String name;
    private final long maxFailureNs;
    private final Pattern reasons;
    private long resultNs = clockNs.getAsLong();
    private long succeedingSinceNs = resultNs;

    private Job(String name, long maxFailureNs, Pattern reasons) {
      this.name = name;
      this.maxFailureNs = maxFailureNs;
      this.reasons = reasons;
    }

    void succeeded() {
      if (ageNs() > MAX_RESULT_INTERVAL_NS) {
        succeedingSinceNs = clockNs.getAsLong();
      }
      resultNs = clockNs.getAsLong();
    }

    /// Reports a result that is too late or incomplete to count as a success or as a failure.
    void succeededInPart() {
      resultNs = clockNs.getAsLong();
      succeedingSinceNs = resultNs;
    }

    private long ageNs() {
      return clockNs.getAsLong() - resultNs;
    }

    private boolean isSucceeding() {
      return ageNs() <= MAX_RESULT_INTERVAL_NS && resultNs - succeedingSinceNs >= SUCCESS_NS;
    }
  }

  ReadinessInvariant(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// Adds a job.
  ///
  /// @param maxFailureSeconds after this long without a result, the check must fail; at most 30
  /// @param reasons matches the beginning of the reasons that are true while this job fails
  Job add(String name, int maxFailureSeconds, String reasons) {
    jobs.add(new Job(name, maxFailureSeconds * SECOND_NS, Pattern.compile(reasons)));
    return jobs.getLast();
  }

  void check(Optional<String> notReadyReason) {
    for (Job job : jobs) {
      if (job.ageNs() >= job.maxFailureNs) {
        assertTrue(notReadyReason.isPresent(), () -> "ready although " + job.name + " fails");
        detectedFailures++;
      }
    }
    notReadyReason.ifPresent(
        reason ->
            assertTrue(
                jobs.stream()
                    .anyMatch(
                        job -> !job.isSucceeding() && job.reasons.matcher(reason).lookingAt()),
                () -> "not ready although that job succeeds: " + reason));
  }

  /// Whether a job has failed for long enough that the check had to fail.
  boolean hasDetectedFailure() {
    return detectedFailures > 0;
  }
}
