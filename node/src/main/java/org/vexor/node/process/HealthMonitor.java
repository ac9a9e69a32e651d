package org.vexor.node.process;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.vexor.base.text.Environment;
import org.vexor.base.text.Printable;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.metrics.ComponentMetrics;

/// Logs when a component stays [unhealthy][ComponentStatus#isHealthy] and when it recovers, unless
/// another component reports the cause. It notifies systemd's watchdog as long as no thread that
/// the [Supervisor] watches is stalled or has failed.
///
/// The watchdog is notified even if the node is not ready, since a restart would not help. Not
/// thread-safe.
public final class HealthMonitor {
  private static final int CHECK_INTERVAL_SECONDS = 5;

  /// The number of consecutive failed checks that triggers a warning. It is more than one because
  /// components are briefly degraded at every start.
  private static final int CHECKS_UNTIL_WARNING = 4;

  private final MonitoringSources sources;
  private final Supervisor supervisor;
  private final NodeLog log;
  private final Consumer<String> systemdNotifier;

  /// The number of consecutive failed checks of each component, by component name.
  private final Map<String, Integer> failedChecks = new HashMap<>();

  private final long notifyIntervalSeconds;

  /// The number of calls to [#tick] so far.
  private long elapsedSeconds;

  /// Creates a monitor.
  ///
  /// @param systemdNotifier sends an sd_notify(3) message
  /// @param watchdogTimeout the systemd unit's `WatchdogSec`; zero if the unit has no watchdog
  HealthMonitor(
      MonitoringSources sources,
      Supervisor supervisor,
      NodeLog log,
      Consumer<String> systemdNotifier,
      Duration watchdogTimeout) {
    // Notify at half of the timeout, as sd_watchdog_enabled(3) recommends, but at most once a
    // second and at least once per check interval.
    notifyIntervalSeconds =
        watchdogTimeout.isZero()
            ? CHECK_INTERVAL_SECONDS
            : Math.clamp(watchdogTimeout.toSeconds() / 2, 1, CHECK_INTERVAL_SECONDS);
    if (watchdogTimeout.isPositive() && watchdogTimeout.toSeconds() < 2) {
      log.warn(
          "systemd's watchdog is notified at most once a second; set WatchdogSec= to 2 or more");
    }
    this.sources = sources;
    this.supervisor = supervisor;
    this.log = log;
    this.systemdNotifier = systemdNotifier;
  }

  /// Schedules the monitoring of `sources` on the supervisor. Monitoring begins when the supervisor
  /// starts.
  public static void attach(MonitoringSources sources, Supervisor supervisor, NodeLog log) {
    String watchdogMicros = Environment.PROCESS.getOrDefault("WATCHDOG_USEC", "");
    Duration watchdogTimeout =
        Duration.of(
            watchdogMicros.matches("[0-9]{1,18}") ? Long.parseLong(watchdogMicros) : 0,
            ChronoUnit.MICROS);
    supervisor.everySecond(
        new HealthMonitor(sources, supervisor, log, Systemd.notifier(), watchdogTimeout)::tick);
  }

  /// Checks the components and notifies systemd when either is due. Call this once a second.
  void tick() {
    long second = elapsedSeconds++;
    if (second % CHECK_INTERVAL_SECONDS == 0) {
      sources.feed().components().status().forEach(this::checkComponent);
    }
    if (second % notifyIntervalSeconds == 0) {
      notifySystemd();
    }
  }

  private void notifySystemd() {
    boolean isStalledOrFailed = supervisor.notReadyReason().isPresent();
    String status =
        sources
            .problem()
            .get()
            .map(problem -> "not ready: " + Printable.line(problem.reason()))
            .orElse("ready");
    systemdNotifier.accept((isStalledOrFailed ? "" : "READY=1\nWATCHDOG=1\n") + "STATUS=" + status);
  }

  private void checkComponent(ComponentStatus componentStatus) {
    String name = componentStatus.component();
    NodeLog componentLog = log.named(ComponentMetrics.identifier(componentStatus));
    componentLog.log(
        System.Logger.Level.DEBUG,
        name + " " + componentStatus.state().label() + " " + componentStatus.metrics());
    if (componentStatus.details().isConsequence()) {
      return;
    }
    if (!componentStatus.isHealthy()) {
      if (failedChecks.merge(name, 1, Integer::sum) == CHECKS_UNTIL_WARNING) {
        componentLog.warn(
            "%s is %s: %s%s"
                .formatted(
                    name,
                    componentStatus.state().label(),
                    componentStatus.reason(),
                    componentStatus.action().isEmpty()
                        ? ""
                        : "; to fix: " + componentStatus.action()));
      }
    } else if (Objects.requireNonNullElse(failedChecks.remove(name), 0) >= CHECKS_UNTIL_WARNING) {
      componentLog.info(name + " has recovered");
    }
  }
}
