package org.vexor.node.cli.run;

import java.util.List;
import org.vexor.base.Metrics;
import org.vexor.runtime.Service;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.tpu.leader.LeaderList;

/// Provides the `Leader list` row of the node's status.
record LeaderListService(LeaderList list) implements Service {
  @Override
  public List<ComponentStatus> status() {

    var metrics = new Metrics();
    metrics.gauge("identities", "Identities in the leader list in effect", list.size());
    metrics.counter(
        "reload_failures",
        "Changes of the leader list that could not be applied",
        list.reloadFailures());
    return Row.named("Leader list")
        .reason(list.toString())
        .measured("", metrics)
        .problem(
            list.problem()
                .map(reason -> new Problem(reason, "fix the file; it is reloaded automatically")))
        .toList();
  }
}
