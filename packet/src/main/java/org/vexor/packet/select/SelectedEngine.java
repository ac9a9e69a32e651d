package org.vexor.packet.select;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.xdp.XdpEngine;

/// A decorator that adds the attempts made during selection to the engine's own report, which may
/// change at run time.
final class SelectedEngine extends ForwardingEngine {
  private final List<Attempt> earlierAttempts;

  /// @param earlierAttempts each is reported unless the engine reports a newer attempt of its
  ///   backend
  SelectedEngine(PacketEngine engine, List<Attempt> earlierAttempts) {
    super(engine);
    this.earlierAttempts = List.copyOf(earlierAttempts);
  }

  void confirm() {
    if (beneath() instanceof XdpEngine xdp) {
      xdp.confirm();
    }
  }

  @Override
  public BackendReport report() {
    BackendReport own = super.report();
    List<Attempt> attempts = new ArrayList<>(own.attempts());
    for (Attempt earlier : earlierAttempts) {
      boolean superseded =
          own.attempts().stream().anyMatch(attempt -> attempt.backend() == earlier.backend());
      if (!superseded || earlier.backend() == own.backend()) {
        attempts.add(earlier);
      }
    }
    // Within a backend, the successful attempt comes after the failed ones.
    attempts.sort(Comparator.comparing(Attempt::backend).thenComparing(Attempt::isInUse));
    return new BackendReport(
        own.backend(),
        own.mode(),
        own.device(),
        own.since(),
        attempts,
        own.kernelCounters(),
        own.notes());
  }
}
