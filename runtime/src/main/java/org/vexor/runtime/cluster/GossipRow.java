package org.vexor.runtime.cluster;

import java.util.List;
import java.util.Optional;
import org.vexor.base.Metrics;
import org.vexor.gossip.node.GossipCounters;
import org.vexor.gossip.node.KnownContact;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.RejectedSources;

/// The status of gossip: degraded without peers, without traffic, or with a known fault.
public final class GossipRow implements ComponentSource {
  private final Membership membership;

  public GossipRow(Membership membership) {
    this.membership = membership;
  }

  @Override
  public List<ComponentStatus> status() {
    List<KnownContact> contacts = membership.node().contacts();
    long staked = contacts.stream().filter(contact -> contact.stakeLamports() > 0).count();
    State state = State.READY;
    String reason = "port " + membership.node().port().localEndpoint();
    String action = "";
    Optional<Problem> diagnosis = membership.diagnosis();
    if (!membership.isRunning()) {
      state = State.OFF;
      reason = "the gossip service failed; see the log";
      action = "restart the node";
    } else if (diagnosis.isPresent()) {
      state = State.DEGRADED;
      reason += ", " + diagnosis.get().reason();
      action = diagnosis.get().action();
    } else if (contacts.isEmpty() || membership.isSilent()) {
      state = State.DEGRADED;
      reason += contacts.isEmpty() ? ", no entrypoint answered yet" : ", no updates from any peer";
      action = "check that UDP passes between this port and the entrypoints, and the system time";
    }
    reason += membership.sharedAddress().map(shared -> "; " + shared.reason()).orElse("");
    reason += RejectedSources.reasonSuffix(membership.node().counters()::topRejectedSources);
    // A pong stays valid for minutes, so the number of verified peers outlives the peers.
    String activity =
        membership.isSilent() && !contacts.isEmpty()
            ? "all stale"
            : membership.node().peerCount() + " verified by ping";
    String performance = "%d peers, %d staked, %s".formatted(contacts.size(), staked, activity);
    return List.of(
        new ComponentStatus(
            "Gossip", state, reason, performance, action, metrics(contacts, staked)));
  }

  private Metrics metrics(List<KnownContact> contacts, long staked) {
    var metrics = new Metrics();
    GossipCounters counters = membership.node().counters();
    metrics.gauge("peers", "Known peers", contacts.size());
    metrics.gauge("staked_peers", "Known peers with stake", staked);
    counters
        .snapshot()
        .forEach(
            (event, count) ->
                metrics.counter(event, "A gossip counter, as in vexor_gossip_events_total", count));
    return metrics;
  }
}
