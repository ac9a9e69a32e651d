package org.vexor.runtime;

import java.util.List;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;

/// A service whose status rows are added as its parts are created.
abstract class ReportingService implements Service {
  final Components rows = new Components();

  @Override
  public final List<ComponentStatus> status() {
    return rows.status();
  }
}
