package org.vexor.runtime.cluster;

import java.util.Optional;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ReceiveHealth;

/// Gives [ReceiveHealth] the gossip state that can explain why no shreds arrive.
public record GossipVisibility(Membership membership) implements ReceiveHealth.GossipState {
  @Override
  public int peers() {
    return membership.isOverdue() ? 0 : membership.node().contacts().size();
  }

  @Override
  public String address() {
    return advertisedTvu().map(Endpoint::toString).orElse("none yet");
  }

  private Optional<Endpoint> advertisedTvu() {
    return Optional.ofNullable(membership.sockets().get(SocketKey.TVU));
  }

  @Override
  public Optional<String> addressConflict() {
    Optional<Endpoint> advertisedTvu = advertisedTvu();
    return membership.node().contacts().stream()
        .map(KnownContact::info)
        .filter(
            info -> advertisedTvu.isPresent() && info.socket(SocketKey.TVU).equals(advertisedTvu))
        .map(ContactInfo::owner)
        .map(Object::toString)
        .findFirst();
  }

  @Override
  public void silent(boolean isSilent) {
    membership.turbineSilent(isSilent);
  }

  @Override
  public Optional<Problem> diagnosis() {
    return membership.diagnosis().or(membership::sharedAddress);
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
