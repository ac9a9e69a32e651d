package org.vexor.runtime;

import java.util.List;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;

/// A part of the node itself, which [NodeAssembly] builds instead of calling [#prepare] and
/// [#start]. Its status rows are added as they are created.
abstract class ReportingService implements Service {
  final Components rows = new Components();

  @Override
  public final List<ComponentStatus> status() {
    return rows.status();
  }
}
