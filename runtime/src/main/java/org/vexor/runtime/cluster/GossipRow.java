package org.vexor.runtime.cluster;

import java.util.List;
import java.util.Optional;
import org.vexor.base.Metrics;
import org.vexor.gossip.node.GossipCounters;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.RejectedSources;
import org.vexor.runtime.status.Row;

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
    // A pong stays valid for minutes, so the number of verified peers outlives the peers.
    String activity =
        membership.isSilent() && !contacts.isEmpty()
            ? "all stale"
            : membership.node().peerCount() + " verified by ping";
    var stopped = new Problem("the gossip service failed; see the log", "restart the node");
    var silence =
        contacts.isEmpty() && !membership.isSilent()
            ? Problem.observed(Problem.Kind.NO_RESPONSE, "no entrypoint answered yet")
            : Problem.observed(
                Problem.Kind.NO_GOSSIP, "no peer is heard: " + membership.describeUpdates());
    boolean isRunning = membership.isRunning();
    Endpoint local = membership.node().port().localEndpoint();
    return Row.named("Gossip")
        .reason("port " + local)
        .measured(
            "%d peers, %d staked, %s".formatted(contacts.size(), staked, activity)
                + RejectedSources.suffix(membership.node().counters()::topRejectedSources),
            metrics(contacts, staked))
        .problem(Optional.of(stopped).filter(_ -> !isRunning))
        .offIf(!isRunning)
        .problem(", ", membership.diagnosis())
        .problem(
            ", ", Optional.of(silence).filter(_ -> contacts.isEmpty() || membership.isSilent()))
        .problem(", ", GossipStartup.closedPort(membership.plan(), local))
        .reason(membership.sharedAddress().map(shared -> "; " + shared.reason()).orElse(""))
        .toList();
  }

  private Metrics metrics(List<KnownContact> contacts, long staked) {
    var metrics = new Metrics();
    GossipCounters counters = membership.node().counters();
    metrics.gauge("peers", "Known gossip peers", contacts.size(), "vexor_gossip_peers");
    metrics.gauge("staked_peers", "Known peers with stake", staked);
    counters
        .snapshot()
        .forEach(
            (event, count) ->
                metrics.counter(
                    event,
                    "Gossip counters by name",
                    count,
                    "vexor_gossip_events_total",
                    "name",
                    event));
    return metrics;
  }
}
