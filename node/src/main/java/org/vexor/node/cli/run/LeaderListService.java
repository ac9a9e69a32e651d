package org.vexor.node.cli.run;

import java.util.List;
import java.util.Optional;
import org.vexor.base.Metrics;
import org.vexor.runtime.Service;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.tpu.leader.LeaderList;

/// Provides the `Leader list` row of the node's status.
record LeaderListService(LeaderList list) implements Service {
  @Override
  public List<ComponentStatus> status() {
    Optional<String> problem = list.problem();
    var metrics = new Metrics();
    metrics.gauge("identities", "Identities in the leader list in effect", list.size());
    metrics.counter(
        "reload_failures",
        "Changes of the leader list that could not be applied",
        list.reloadFailures());
    return List.of(
        new ComponentStatus(
            "Leader list",
            problem.isEmpty() ? State.READY : State.DEGRADED,
            problem.orElseGet(list::toString),
            "",
            problem.isEmpty() ? "" : "fix the file; it is reloaded automatically",
            metrics));
  }
}
