package org.vexor.node.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.Rates;
import org.vexor.runtime.status.BackendRows;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.Components;

/// Tests the status rows that `vexor status` shows for the packet I/O backends. There is one row
/// per backend, fastest first: AF_XDP, io_uring and UDP. A row's `reason()` explains its state, its
/// `action()` is the suggested fix, and `metrics()` has its measurements.
final class BackendRowsTest {
  private static final ProcessRole NODE = new ProcessRole("run", Map.of());

  /// Returns an engine status with fixed counters: 4 kernel drops (`rx_ring_full`), 3 drops for
  /// lack of a frame, and 10 packets and 8,000 bits received in the last second.
  ///
  /// @param attempts the backends that were tried, each with the reason why it is unavailable and a
  ///   fix, or marked as in use
  private static EngineStatus engineStatus(Backend activeBackend, Attempt... attempts) {
    return new EngineStatus(
        List.of(Endpoint.loopback(9004)),
        new BackendReport(
            activeBackend,
            "a mode",
            Optional.of(new BackendReport.Device("v0", "veth", List.of(0), "auto", "native, copy")),
            Instant.EPOCH,
            List.of(attempts),
            Map.of("rx_ring_full", 4L)),
        "6.18",
        new EngineStatus.Totals(10, 1000, 0, 0),
        Map.of(DropReason.RECEIVE_NO_FRAME, 3L),
        Optional.of(new Rates(1, 10, 8000, 0, 0, 0)),
        Optional.of(new Rates(60, 20, 9000, 0, 0, 0)));
  }

  private static List<ComponentStatus> rows(EngineStatus status) {
    return new BackendRows(() -> status).status();
  }

  @Test
  void theActiveBackendIsReadyAndSlowerOnesAreOff() {
    List<ComponentStatus> rows =
        rows(
            engineStatus(
                Backend.AF_XDP,
                Attempt.inUse(Backend.AF_XDP),
                new Attempt(Backend.IO_URING, "switched off", "sysctl -w x=0")));
    assertEquals(List.of("AF_XDP", "io_uring", "UDP"), names(rows));
    assertEquals(State.READY, rows.get(0).state());
    assertTrue(rows.get(0).reason().startsWith("v0, native, copy"), rows.get(0).reason());
    assertEquals(10.0, rows.get(0).metrics().get("last_second_received_packets_per_second"));
    assertEquals(3L, rows.get(0).metrics().get("dropped_receive_no_frame"));
    assertEquals(4L, rows.get(0).metrics().get("kernel_rx_ring_full"));
    assertEquals("switched off", rows.get(1).reason());
    assertEquals(State.OFF, rows.get(2).state());
    assertEquals("AF_XDP is used instead", rows.get(2).reason());
    assertEquals("", rows.get(2).action());
  }

  @Test
  void theActiveBackendIsDegradedWhilePacketsBypassIt() {
    EngineStatus baseStatus = engineStatus(Backend.AF_XDP, Attempt.inUse(Backend.AF_XDP));
    BackendReport report = baseStatus.backend();
    var notes =
        List.of(
            new BackendReport.Note("generic mode", "half the channels"),
            new BackendReport.Note("most packets arrive through the kernel", "", true));
    // Only the second note has the `idle` flag, which says that most packets bypass the backend, so
    // only it degrades the state.
    for (int noteCount = 1; noteCount <= 2; noteCount++) {
      var reportWithNotes =
          new BackendReport(
              report.backend(),
              report.mode(),
              report.device(),
              report.since(),
              report.attempts(),
              report.kernelCounters(),
              notes.subList(0, noteCount));
      ComponentStatus row =
          rows(new EngineStatus(
                  baseStatus.ports(),
                  reportWithNotes,
                  baseStatus.kernel(),
                  baseStatus.totals(),
                  baseStatus.drops(),
                  baseStatus.lastSecond(),
                  baseStatus.lastMinute()))
              .getFirst();
      assertEquals(noteCount == 1 ? State.READY : State.DEGRADED, row.state());
      assertTrue(row.reason().contains("generic mode (half the channels)"), row.reason());
    }
  }

  @Test
  void anUnavailableBackendShowsItsReasonAndFix() {
    List<ComponentStatus> rows =
        rows(
            engineStatus(
                Backend.UDP,
                new Attempt(Backend.AF_XDP, "lacks CAP_NET_RAW", "sudo setcap ..."),
                new Attempt(Backend.IO_URING, "too old", ""),
                Attempt.inUse(Backend.UDP)));
    assertEquals(State.OFF, rows.get(0).state());
    assertEquals("lacks CAP_NET_RAW", rows.get(0).reason());
    assertEquals("sudo setcap ...", rows.get(0).action());
    assertEquals(State.READY, rows.get(2).state());
    assertTrue(rows.get(2).reason().startsWith("a mode, since"), rows.get(2).reason());
  }

  @Test
  void jsonAndTableAgreeAndLongValuesAreWrapped() throws Exception {
    EngineStatus status =
        engineStatus(
            Backend.IO_URING,
            new Attempt(Backend.AF_XDP, "interface v0 is down", "ip link set dev v0 up"),
            Attempt.inUse(Backend.IO_URING));
    var components = new Components();
    components.add(new BackendRows(() -> status));
    components.add(
        () -> List.of(new ComponentStatus("gossip", State.DEGRADED, "few peers", "7 peers", "")));
    JsonNode json =
        new ObjectMapper()
            .readTree(new StatusDocument("1.2", NODE, components, Optional.of(() -> status)).get());
    assertEquals(4, json.path("components").size());
    assertEquals("off", json.path("components").path(0).path("state").asText());
    assertEquals("io_uring", json.path("engine").path("backend").asText());
    assertEquals(
        8000.0,
        json.path("engine").path("last_second").path("received_bits_per_second").asDouble());
    assertEquals(60, json.path("engine").path("last_minute").path("seconds").asInt());
    List<String> lines = StatusTable.of(json).lines().toList();
    assertTrue(lines.get(0).startsWith("vexor 1.2, process "), lines.get(0));
    assertTrue(lines.get(3).matches("AF_XDP +off +interface v0 is down"), lines.get(3));
    assertEquals("  action required: ip link set dev v0 up", lines.get(4));
    assertTrue(lines.get(5).matches("io_uring +ready +in 10 packets/s.*"), lines.get(5));
    assertTrue(lines.getLast().matches("gossip +degraded +few peers \\| 7 peers"), lines.getLast());

    components.add(
        () ->
            List.of(
                new ComponentStatus(
                    "x".repeat(50), State.READY, "a\n\033 ".repeat(99), "b".repeat(300), "")));
    // Long values and control characters must still give printable lines of at most 120 columns.
    StatusTable.of(
            new ObjectMapper()
                .readTree(
                    new StatusDocument("1.2", NODE, components, Optional.of(() -> status)).get()))
        .lines()
        .forEach(line -> assertTrue(line.matches("[ -~]{0,120}"), line));
  }

  private static List<String> names(List<ComponentStatus> rows) {
    return rows.stream().map(ComponentStatus::component).toList();
  }
}
