package org.vexor.runtime;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.health.RootCauses;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.status.RowDetails;
import org.vexor.runtime.supervisor.Supervisor;

/// A node's status rows and health checks, with causes in place of their consequences. Thread-safe.
public final class NodeHealth {
  /// What a health check covers.
  public enum Scope {
    /// The node has started, is not shutting down, and has no stalled thread.
    PROCESS,
    /// It also receives, finalizes and stores blocks.
    CHAIN,
    /// The services that were added to it work too.
    ALL
  }

  private final List<Service> services;
  private final Supervisor supervisor;
  volatile boolean isRunning;
  private volatile boolean isDraining;

  /// When each row was last the consequence of another one.
  private final Map<String, Long> explainedNs = new ConcurrentHashMap<>();

  private final LongSupplier clockNs;
  private final long startNs;

  NodeHealth(List<Service> services, Supervisor supervisor, LongSupplier clockNs) {
    this.clockNs = clockNs;
    startNs = clockNs.getAsLong();
    this.services = services;
    this.supervisor = supervisor;
  }

  /// Makes every health check fail, while the node keeps working until it is closed.
  public void beginDrain() {
    isDraining = true;
  }

  /// Present after [#beginDrain].
  public Optional<Problem> drain() {
    return isDraining ? Optional.of(Problem.DRAINING) : Optional.empty();
  }

  /// Why the node is not ready; empty if it is.
  public Optional<Problem> check(Scope scope) {
    return check(scope, Optional::empty);
  }

  /// Like [#check(Scope)], for a port that also needs `job` to work.
  public Optional<Problem> check(Scope scope, Supplier<Optional<Problem>> job) {
    if (!isRunning) {
      return Optional.of(Problem.of("the node is not running"));
    }
    return drain()
        .or(() -> supervisor.problem())
        .or(
            () ->
                services.stream()
                    .filter(
                        each ->
                            scope == Scope.ALL
                                || (scope == Scope.CHAIN && each instanceof ReportingService))
                    .flatMap(each -> problemOf(each).map(found -> Row.locate(found, each)).stream())
                    .findFirst())
        .or(job)
        .map(
            problem ->
                problem.kind().isIndependent()
                    ? problem
                    : Row.causesIn(rows()).explain("", problem).orElse(problem));
  }

  private static Optional<Problem> problemOf(Service service) {
    return service instanceof JobService job
        ? job.problem()
        : service.notReadyReason().map(Problem::of);
  }

  List<ComponentStatus> status() {
    List<ComponentStatus> rows = rows();
    RootCauses causes = Row.causesIn(rows);
    return rows.stream()
        .map(row -> row.details().problem().map(found -> judge(row, found, causes)).orElse(row))
        .toList();
  }

  /// A row raises no alert while another reports the cause, nor while it recovers from that cause
  /// or the node starts.
  private ComponentStatus judge(ComponentStatus row, Problem problem, RootCauses causes) {
    long nowNs = clockNs.getAsLong();
    Optional<Problem> explained = causes.explain(row.component(), problem);
    if (explained.isPresent()) {
      explainedNs.put(row.component(), nowNs);
      return asConsequence(row, explained.get());
    }
    Long lastNs = explainedNs.get(row.component());
    boolean isSettling =
        (lastNs != null && nowNs - lastNs < JobHealth.TIMEOUT.toNanos())
            || (problem.kind().isNormalAtStart() && nowNs - startNs < ReceiveHealth.DISCOVERY_NS);
    return isSettling ? withoutAlert(row, row.reason(), row.action(), problem) : row;
  }

  private List<ComponentStatus> rows() {
    return Stream.concat(
            services.stream().flatMap(service -> service.status().stream()),
            supervisor.status().stream())
        .toList();
  }

  /// Whether a row other than `component` reports the cause of `problem`.
  boolean isConsequence(String component, Problem problem) {
    return Row.causesIn(rows()).explain(component, problem).isPresent();
  }

  /// The component may have a fault of its own too, so its advice comes second.
  private static ComponentStatus asConsequence(ComponentStatus row, Problem problem) {
    boolean hasOwnAdvice =
        !row.action().isEmpty() && row.details().problem().orElseThrow().kind() != problem.kind();
    String action =
        problem.action() + (hasOwnAdvice ? "; if that does not help, " + row.action() : "");
    return withoutAlert(row, problem.reason(), action, problem);
  }

  private static ComponentStatus withoutAlert(
      ComponentStatus row, String reason, String action, Problem problem) {
    RowDetails old = row.details();
    return new ComponentStatus(
        row.component(),
        row.state(),
        reason,
        row.performance(),
        action,
        new RowDetails(old.kind(), old.instance(), old.samples(), Optional.of(problem), true));
  }
}
