package org.vexor.runtime;

import java.util.Optional;
import org.vexor.runtime.health.Problem;

/// A service whose readiness is a typed [Problem], which [NodeHealth] can trace to its cause.
public interface JobService extends Service {
  /// Why the service's job does not work; empty if it does. Thread-safe.
  Optional<Problem> problem();

  @Override
  default Optional<String> notReadyReason() {
    return problem().map(Problem::reason);
  }
}
