package org.vexor.runtime.cluster;

import java.util.Optional;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ReceiveHealth;

/// Gives [ReceiveHealth] the gossip state that can explain why no shreds arrive.
public record GossipVisibility(Membership membership) implements ReceiveHealth.GossipState {
  @Override
  public String observation() {
    return "%d gossip peers, %s, advertised TVU address %s"
        .formatted(
            membership.node().contacts().size(),
            membership.describeUpdates(),
            advertisedTvu().map(Endpoint::toString).orElse("none yet"));
  }

  private Optional<Endpoint> advertisedTvu() {
    return Optional.ofNullable(membership.sockets().get(SocketKey.TVU));
  }

  private Optional<Problem> addressConflict() {
    Optional<Endpoint> advertisedTvu = advertisedTvu();
    return membership.node().contacts().stream()
        .map(KnownContact::info)
        .filter(
            info -> advertisedTvu.isPresent() && info.socket(SocketKey.TVU).equals(advertisedTvu))
        .findFirst()
        .map(
            info ->
                new Problem(
                    Problem.Kind.BAD_SHREDS,
                    "node %s advertises the same address, %s"
                        .formatted(info.owner(), advertisedTvu.orElseThrow()),
                    "use a different --tvu-bind port for each node"));
  }

  @Override
  public void silent(boolean isSilent) {
    membership.turbineSilent(isSilent);
  }

  @Override
  public Optional<Problem> diagnosis() {
    return membership.diagnosis().or(membership::sharedAddress).or(this::addressConflict);
  }

  @Override
  public boolean isHidden() {
    return membership.plan().supervision().filter(JoinPlan.Supervision::isHidden).isPresent();
  }

  @Override
  public Optional<Boolean> wasReachable(Endpoint local) {
    return membership.plan().wasReachable(local);
  }
}
