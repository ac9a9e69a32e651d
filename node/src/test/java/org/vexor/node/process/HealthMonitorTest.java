package org.vexor.node.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;

final class HealthMonitorTest {
  private long nowNs;

  /// The state that the test's only component, "nats", reports.
  private State state = State.DEGRADED;

  @Test
  void aDegradedComponentIsLoggedOnceAndOnlyAStallStopsTheWatchdog() {
    var logLines = new ArrayList<String>();
    var systemdMessages = new ArrayList<String>();
    var components = new Components();
    components.add(() -> List.of(new ComponentStatus("nats", state, "refused", "", "")));
    try (var feed = new PageFeed("run", "1", components);
        var supervisor = new Supervisor(() -> nowNs, (_, _) -> {})) {
      var monitor =
          new HealthMonitor(
              new MonitoringSources(feed, _ -> {}, () -> Optional.of(Problem.of("no shreds"))),
              supervisor,
              (level, line) -> {
                if (level != System.Logger.Level.DEBUG) {
                  logLines.add(level + " " + line);
                }
              },
              systemdMessages::add,
              Duration.ZERO);
      for (int second = 0; second < 60; second++) {
        monitor.tick();
      }
      assertEquals("READY=1\nWATCHDOG=1\nSTATUS=not ready: no shreds", systemdMessages.getLast());
      state = State.READY;
      // Advance the clock without running the supervisor, so that it reports a stall.
      nowNs = TimeUnit.MINUTES.toNanos(10);
      monitor.tick();
      assertEquals("STATUS=not ready: no shreds", systemdMessages.getLast());
      assertEquals(
          List.of("WARNING nats is degraded: refused", "INFO nats has recovered"), logLines);
    }
  }

  /// The monitor notifies at half of the timeout, rounded down to whole seconds, but at least every
  /// 5 seconds. A timeout of 0 means that the systemd unit has no watchdog.
  @ParameterizedTest
  @CsvSource({"0, 12", "3, 60", "4, 30", "60, 12"})
  void notifiesWithinHalfOfTheWatchdogTimeout(
      int timeoutSeconds, int expectedNotificationsPerMinute) {
    var systemdMessages = new ArrayList<String>();
    try (var feed = new PageFeed("run", "1", new Components());
        var supervisor = new Supervisor(() -> nowNs, (_, _) -> {})) {
      var monitor =
          new HealthMonitor(
              new MonitoringSources(feed, _ -> {}, Optional::empty),
              supervisor,
              (_, _) -> {},
              systemdMessages::add,
              Duration.ofSeconds(timeoutSeconds));
      for (int second = 0; second < 60; second++) {
        monitor.tick();
      }
    }
    assertEquals(
        expectedNotificationsPerMinute,
        systemdMessages.stream().filter(message -> message.contains("WATCHDOG=1")).count());
  }
}
