package org.vexor.packet.select;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.xdp.XdpEngine;
import org.vexor.packet.xdp.device.DeviceMode;

/// A decorator that adds the failed attempts of the backend selection to the engine's own report.
/// The two are merged on each call, because the engine's report may change at run time.
final class SelectedEngine extends ForwardingEngine {
  private final List<Attempt> earlierAttempts;
  private final DeviceMode requestedMode;

  /// Wraps the engine that was selected.
  ///
  /// @param earlierAttempts the attempts that failed or were skipped during selection. One is left
  ///   out of the report if its backend is not in use and the engine reports a newer attempt of
  ///   that backend
  SelectedEngine(PacketEngine engine, List<Attempt> earlierAttempts, DeviceMode requestedMode) {
    super(engine);
    this.requestedMode = requestedMode;
    this.earlierAttempts = List.copyOf(earlierAttempts);
  }

  /// Confirms that the host is still reachable, so that an AF_XDP engine with a confirmation
  /// timeout keeps its XDP program attached. Does nothing for other engines. See
  /// [PacketEngines#confirm].
  void confirm() {
    if (delegate() instanceof XdpEngine xdp) {
      xdp.confirm();
    }
  }

  @Override
  public BackendReport report() {
    BackendReport engineReport = super.report();
    List<Attempt> attempts = new ArrayList<>(engineReport.attempts());
    for (Attempt earlier : earlierAttempts) {
      boolean superseded =
          engineReport.attempts().stream()
              .anyMatch(attempt -> attempt.backend() == earlier.backend());
      if (!superseded || earlier.backend() == engineReport.backend()) {
        attempts.add(earlier);
      }
    }
    // Within a backend, the successful attempt comes after the failed ones.
    attempts.sort(Comparator.comparing(Attempt::backend).thenComparing(Attempt::isInUse));
    return new BackendReport(
        engineReport.backend(),
        engineReport.mode(),
        engineReport.device().map(this::withRequestedMode),
        engineReport.since(),
        attempts,
        engineReport.kernelCounters(),
        engineReport.notes());
  }

  /// The selection may have resolved `auto` before it opened the engine.
  private BackendReport.Device withRequestedMode(BackendReport.Device device) {
    return new BackendReport.Device(
        device.networkInterface(),
        device.driver(),
        device.queues(),
        requestedMode.label(),
        device.modeObtained());
  }
}
