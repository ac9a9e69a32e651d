package org.vexor.runtime.status;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.base.Metrics;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.health.RootCauses;
import org.vexor.runtime.status.ComponentStatus.State;

/// Builds a status row. It is ready until it gets a problem, and the first problem counts. Not
/// thread-safe.
public final class Row {
  private final String name;
  private final RowDetails.Kind kind;
  private final String instance;
  private State state = State.READY;
  private String reason = "";
  private String performance = "";
  private String action = "";
  private Metrics metrics = new Metrics();
  private Optional<Problem> problem = Optional.empty();

  private Row(String name, RowDetails.Kind kind, String instance) {
    this.name = name;
    this.kind = kind;
    this.instance = instance;
  }

  public static Row named(String name) {
    return new Row(name, RowDetails.Kind.COMPONENT, "");
  }

  /// A row such as `source NAME`.
  public static Row instance(RowDetails.Kind kind, String name) {
    return new Row(kind.label() + " " + name, kind, name);
  }

  public static Row backend(String name) {
    return new Row(name, RowDetails.Kind.BACKEND, "");
  }

  /// Returns a row that exists only while there is a problem.
  public static List<ComponentStatus> ifPresent(String name, Optional<Problem> problem) {
    return problem.isEmpty() ? List.of() : named(name).problem(problem).toList();
  }

  /// Returns the problems of the rows that are not known to be consequences.
  public static RootCauses causesIn(List<ComponentStatus> rows) {
    Map<String, Problem> problems = new LinkedHashMap<>();
    for (ComponentStatus row : rows) {
      row.details()
          .problem()
          .filter(_ -> !row.details().isConsequence())
          .ifPresent(each -> problems.put(row.component(), each));
    }
    return new RootCauses(problems);
  }

  /// Names the row that reports the problem of a health check, if just one row of `source` has a
  /// problem of that kind.
  public static Problem locate(Problem problem, ComponentSource source) {
    var rows = new LinkedHashMap<>(causesIn(source.status()).problems());
    rows.values().removeIf(each -> each.kind() != problem.kind());
    String name = rows.size() == 1 ? rows.firstEntry().getKey() : "";
    return new Problem(problem.kind(), problem.fact(), problem.action(), problem.cause(), name);
  }

  /// Appends to the reason for the state.
  public Row reason(String text) {
    reason += text;
    return this;
  }

  public Row measured(String text, Metrics values) {
    performance = text;
    metrics = values;
    return this;
  }

  /// Degrades the row if there is a problem, which replaces the reason.
  public Row problem(Optional<Problem> found) {
    reason = problem.isEmpty() && found.isPresent() ? "" : reason;
    return problem("", found);
  }

  /// Degrades the row if there is a problem, which follows the reason and `separator`.
  public Row problem(String separator, Optional<Problem> found) {
    if (problem.isEmpty() && found.isPresent()) {
      problem = found;
      reason += separator + found.get().reason();
      return state(State.DEGRADED, found.get().action());
    }
    return this;
  }

  public Row state(State newState, String newAction) {
    state = newState;
    action = newAction;
    return this;
  }

  /// Turns the row off, and keeps its action.
  public Row offIf(boolean isOff) {
    return isOff ? state(State.OFF, action) : this;
  }

  public ComponentStatus build() {
    return new ComponentStatus(
        name,
        state,
        reason,
        performance,
        action,
        new RowDetails(kind, instance, metrics.samples(), problem, false));
  }

  public List<ComponentStatus> toList() {
    return List.of(build());
  }
}
