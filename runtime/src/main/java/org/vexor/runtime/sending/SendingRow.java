package org.vexor.runtime.sending;

import java.util.LinkedHashMap;
import java.util.Optional;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.tpu.history.HistoryCounts;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.landing.SendTransactionService;
import org.vexor.tpu.leader.LeaderPlan;

/// The `TPU client` row of the node's status.
final class SendingRow {
  private SendingRow() {}

  static ComponentStatus of(
      SendTransactionService service, Optional<String> problem, long droppedEvents) {
    LeaderPlan plan = service.plan();
    HistoryCounts counts = service.history().counts();
    var metrics = new LinkedHashMap<String, Number>();
    metrics.put("transactions_accepted", counts.of(Step.ACCEPTED));
    metrics.put("transactions_seen", counts.of(Step.SEEN));
    metrics.put("transactions_expired", counts.of(Step.EXPIRED));
    metrics.put("transactions_open_now", counts.open());
    metrics.put("retry_pool_overflows", service.poolOverflows());
    metrics.put("dropped_block_events", droppedEvents);
    ComponentStatus.State state =
        problem.isPresent() ? ComponentStatus.State.DEGRADED : ComponentStatus.State.READY;
    return new ComponentStatus(
        "TPU client",
        plan.targets().isEmpty() ? ComponentStatus.State.OFF : state,
        problem.orElseGet(() -> describe(plan)),
        "%d transactions, %d landed, %d pending"
            .formatted(counts.of(Step.ACCEPTED), counts.of(Step.SEEN), counts.open()),
        problem.isPresent() ? "check that the RPC node (--rpc) responds" : "",
        metrics);
  }

  private static String describe(LeaderPlan plan) {
    return plan.estimate()
        .map(
            estimate ->
                "slot %d from %s, %d upcoming leaders"
                    .formatted(estimate.slot(), estimate.basis(), plan.targets().size()))
        .orElse("");
  }
}
