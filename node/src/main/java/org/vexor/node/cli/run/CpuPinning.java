package org.vexor.node.cli.run;

import java.util.List;
import org.agrona.concurrent.Agent;
import org.vexor.node.cli.startup.CpuAffinity;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.status.ConfigException;

/// Pins the threads of the TVU (the pipeline that turns received shreds into blocks) to `cpus`, one
/// CPU each, in pipeline order: receive, verify, assemble. Each thread runs one [Agent]. If there
/// are more threads than CPUs in the list, the remaining threads are not pinned.
record CpuPinning(List<Integer> cpus) implements Service {
  /// Creates the service after checking that this process may use each CPU.
  static CpuPinning of(List<Integer> cpus) throws ConfigException {
    CpuAffinity.requireAvailable("--tvu-cpus", cpus);
    return new CpuPinning(cpus);
  }

  @Override
  public void start(NodeContext node) {
    List<Agent> stages = node.receiver().stages();
    node.supervisor()
        .decorate(
            agent -> {
              // The node runs the first stage inside a wrapper agent. That wrapper is not in
              // `stages`, so it is recognized by its role name, which is that of the first stage.
              boolean isFirstStage =
                  !stages.contains(agent) && agent.roleName().equals(stages.getFirst().roleName());
              int index = isFirstStage ? 0 : stages.indexOf(agent);
              return index >= 0 && index < cpus.size()
                  ? new PinnedAgent(agent, cpus.get(index))
                  : agent;
            });
  }

  /// An agent that pins its thread to one CPU in the first call of `doWork`.
  private static final class PinnedAgent implements Agent {
    private final Agent agent;
    private final int cpu;
    private boolean isPinned;

    private PinnedAgent(Agent agent, int cpu) {
      this.agent = agent;
      this.cpu = cpu;
    }

    @Override
    public int doWork() throws Exception {
      if (!isPinned) {
        CpuAffinity.pin(cpu);
        isPinned = true;
      }
      return agent.doWork();
    }

    @Override
    public String roleName() {
      return agent.roleName();
    }

    @Override
    public void onClose() {
      agent.onClose();
    }
  }
}
