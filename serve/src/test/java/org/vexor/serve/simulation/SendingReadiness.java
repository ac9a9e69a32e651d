package org.vexor.serve.simulation;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.serve.simulation.ReadinessInvariant.Job;
import org.vexor.serve.simulation.SendingFaults.Fault;

/// Applies the [ReadinessInvariant] to a node that sends: `getHealth` covers the leaders and the
/// RPC node, and `/readyz` also the node's blocks.
final class SendingReadiness {
  private final ExecutingChain chain;
  private final SendingFaults faults;
  private final Consumer<String> trace;
  private final ReadinessInvariant health;
  private final ReadinessInvariant readiness;
  private final List<Job> sending;
  private final List<Job> querying;
  private final Job following;

  SendingReadiness(ExecutingChain chain, SendingFaults faults, Consumer<String> trace) {
    this.chain = chain;
    this.faults = faults;
    this.trace = trace;
    health = new ReadinessInvariant(faults::nowNs);
    readiness = new ReadinessInvariant(faults::nowNs);
    List<ReadinessInvariant> both = List.of(health, readiness);
    sending = both.stream().map(each -> each.add("sending", 28, "no leader reached")).toList();
    querying =
        both.stream()
            .map(each -> each.add("querying", 22, "no current slot from the RPC"))
            .toList();
    following =
        readiness.add("following", 18, "no current block completed|no current block finalized");
  }

  /// Checks `getHealth` and `/readyz`, each given as the reason for its failure.
  void check(Optional<String> unhealthyReason, Optional<String> notReadyReason) {
    if (faults.reachesLeaders() && !faults.isStalled()) {
      // A rate limit can delay a leader schedule beyond these short epochs.
      boolean lacksSchedule =
          faults.has(Provider.Limit.RATE) && !chain.hasServedSchedule(faults.slot());
      sending.forEach(lacksSchedule ? Job::succeededInPart : Job::succeeded);
    }
    if (!faults.isRpcDown()) {
      boolean lags =
          faults.fault() == Fault.RPC_LAG
              || faults.fault() == Fault.RPC_BALANCER
              || faults.has(Provider.Limit.RATE);
      querying.forEach(lags ? Job::succeededInPart : Job::succeeded);
    }
    if (!faults.isStalled() && faults.fault() != Fault.TURBINE_OUTAGE) {
      // This node does not repair, so finality resumes late after an outage, and only one block in
      // three has a certificate. A rate limit can delay a rank map beyond these short epochs.
      if (faults.fault() == Fault.SLOW
          || faults.fault() == Fault.LEADER_OUTAGE
          || faults.has(Provider.Limit.RATE)) {
        following.succeededInPart();
      } else {
        following.succeeded();
      }
    }
    boolean hadDetected = health.hasDetectedFailure();
    health.check(unhealthyReason);
    readiness.check(notReadyReason);
    if (health.hasDetectedFailure() && !hadDetected) {
      trace.accept(faults.slot() + " UNHEALTHY");
    }
  }
}
