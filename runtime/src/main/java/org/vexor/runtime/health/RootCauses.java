package org.vexor.runtime.health;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// The one rule that reports a cause in place of its consequences. A problem is a consequence if a
/// component reports a kind that can cause it, or if an earlier one reports the same shared kind.
///
/// @param problems the current problem of each component, by its name and in order
public record RootCauses(Map<String, Problem> problems) {
  /// Returns the problem as a consequence of another component's; empty if it is none.
  ///
  /// @param component the component that reports `problem`; empty for a health check
  public Optional<Problem> explain(String component, Problem problem) {
    return componentOf(problem.kind())
        .filter(other -> !other.equals(component))
        .map(
            other -> {
              Problem cause = Objects.requireNonNull(problems.get(other));
              String action = "fix the " + other + " row first";
              // A lack of shreds coincides with the problem, but need not be its cause.
              return cause.kind() == problem.kind() || cause.kind() == Problem.Kind.NO_SHREDS
                  ? new Problem(problem.kind(), problem.fact(), action, problem.cause(), other)
                  : new Problem(
                      cause.kind(), problem.fact(), action, Optional.of(cause.root()), other);
            });
  }

  /// The component that reports the deepest cause of `kind`, or else `kind` itself.
  public Optional<String> componentOf(Problem.Kind kind) {
    return kind.causes.stream()
        .filter(cause -> firstWith(cause).isPresent())
        .findFirst()
        .flatMap(this::componentOf)
        .or(() -> firstWith(kind).filter(_ -> kind.isShared));
  }

  private Optional<String> firstWith(Problem.Kind kind) {
    return problems.entrySet().stream()
        .filter(entry -> entry.getValue().kind() == kind)
        .map(Map.Entry::getKey)
        .findFirst();
  }
}
