package org.vexor.runtime.votor;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.vexor.base.Metrics;
import org.vexor.quic.admission.AdmissionControl;
import org.vexor.quic.admission.AdmissionOutcome;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.Row;
import org.vexor.solana.certificate.RankMap;
import org.vexor.votor.VotorNode;
import org.vexor.votor.transport.VotorClose;

/// The Votor status row: participation, vote latency and silent validators.
public final class VotorRow implements ComponentSource {
  private static final double NS_PER_MS = 1e6;
  private static final int MAX_NAMED_VALIDATORS = 3;

  private final VotorNode node;
  private final VotorMonitor monitor;
  private final Supplier<Optional<RankMap>> ranks;

  /// @param ranks the current validator set; empty while it is unknown
  public VotorRow(VotorNode node, VotorMonitor monitor, Supplier<Optional<RankMap>> ranks) {
    this.node = node;
    this.monitor = monitor;
    this.ranks = ranks;
  }

  @Override
  public List<ComponentStatus> status() {
    var metrics = new Metrics();
    int peers = node.server().peers().size();
    metrics.gauge("peers", "Connected validators", peers);
    metrics.counter("received", "Consensus messages received", node.server().received());
    metrics.counter("over_budget", "Messages dropped at a rate limit", node.server().dropped());
    AdmissionControl admission = node.server().admission();
    metrics.counter(
        "limit_refusals",
        "Connections refused at a limit of the port",
        admission.count(AdmissionOutcome.TOO_MANY_CONNECTIONS)
            + admission.count(AdmissionOutcome.TOO_MANY_HANDSHAKES)
            + admission.count(AdmissionOutcome.TOO_MANY_CONNECTIONS_OF_ADDRESS)
            + admission.count(AdmissionOutcome.TOO_MANY_HANDSHAKES_OF_ADDRESS));
    monitor
        .refusals()
        .forEach(
            (reason, count) ->
                metrics.counter(
                    "refused_" + reason.toLowerCase(Locale.ROOT), "Invalid messages", count));
    Optional<RankMap> map = ranks.get();
    if (map.isEmpty()) {
      return Row.named("Votor")
          .reason("the validator set is unknown, so all connections are rejected")
          .measured("", metrics)
          .state(
              State.OFF,
              "use --rpc URL of a node that has getVatActiveSetRankMap, or --rank-map FILE")
          .toList();
    }
    VoterTable.Participation now = monitor.voters().participation(map.get(), System.nanoTime());
    double percent = 100.0 * now.votedStake() / map.get().totalStake();
    metrics.gauge("heard", "Validators whose votes were received", now.voters());
    metrics.gauge(
        "heard_stake_percent", "Stake of the validators whose votes were received", percent);
    String latencyText =
        monitor.voters().medianLatencyNs().isPresent()
            ? "votes %.0f ms after the last shred"
                .formatted(monitor.voters().medianLatencyNs().getAsLong() / NS_PER_MS)
            : "";
    String action = action(peers, map.get());
    return Row.named("Votor")
        .reason(describe(now, map.get(), percent))
        .measured(latencyText, metrics)
        .state(action.isEmpty() ? State.READY : State.DEGRADED, action)
        .toList();
  }

  private String remedy() {
    if (node.server().received() > 0) {
      return "the voting peers disconnected: check that they are running and can reach UDP port "
          + node.server().localAddress().getPort();
    }
    long notAdmitted = node.server().closed(VotorClose.NOT_ADMITTED);
    String refusals =
        notAdmitted == 0
            ? ""
            : "check the finality row, because this node admits only the validators of its last"
                + " finalized slot (connections refused: %,d); ".formatted(notAdmitted);
    return refusals + "ask a validator operator to add this node's identity as a Votor peer";
  }

  /// Returns what the operator must do, or an empty string if the port is healthy.
  private String action(int peers, RankMap map) {
    AdmissionControl admission = node.server().admission();
    int limit = admission.limits().connections();
    if (admission.connections() >= limit && peers < map.validators().size()) {
      return "this heap allows %,d connections, so other validators are refused; add RAM or raise -Xmx"
          .formatted(limit);
    }
    return peers > 0 ? "" : remedy();
  }

  private static String describe(VoterTable.Participation now, RankMap map, double percent) {
    String silent =
        now.silent().stream()
            .limit(MAX_NAMED_VALIDATORS)
            .map(each -> each.identity().toString())
            .collect(Collectors.joining(", "));
    int unnamed = now.silent().size() - MAX_NAMED_VALIDATORS;
    return "votes from %d of %d validators, %.0f %% of stake"
            .formatted(now.voters(), map.validators().size(), percent)
        + (silent.isEmpty() ? "" : "; no votes from: " + silent)
        + (unnamed > 0 ? " and " + unnamed + " more" : "");
  }
}
