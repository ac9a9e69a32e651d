package org.vexor.runtime.tvu;

import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.packet.BackendReport;

/// Detects changes of an engine's backend or mode. Not thread-safe.
final class BackendMonitor {
  private final Supplier<BackendReport> reports;
  private BackendReport last;

  BackendMonitor(Supplier<BackendReport> reports) {
    this.reports = reports;
    last = reports.get();
  }

  /// The current report, if the backend or mode has changed since the last call.
  Optional<BackendReport> change() {
    BackendReport now = reports.get();
    boolean same = now.backend() == last.backend() && now.mode().equals(last.mode());
    last = now;
    return same ? Optional.empty() : Optional.of(now);
  }
}
