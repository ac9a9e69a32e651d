package org.vexor.packet.select;

import java.util.function.Supplier;
import org.vexor.packet.BackendReport;
import org.vexor.packet.ForwardingEngine;
import org.vexor.packet.PacketEngine;

/// An engine with a stubbed report.
final class ReportingEngine extends ForwardingEngine {
  private final Supplier<BackendReport> report;

  ReportingEngine(PacketEngine inner, Supplier<BackendReport> report) {
    super(inner);
    this.report = report;
  }

  @Override
  public BackendReport report() {
    return report.get();
  }
}
