package org.vexor.runtime.cluster;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.packet.Endpoint;

/// Passes on votes, and detects a newer instance with the same identity.
final class MembershipListener implements GossipListener {
  private final Consumer<String> onExit;
  private final Consumer<CrdsData.Vote> votes;
  private volatile Predicate<Endpoint> isOwnAddress = _ -> false;
  private volatile boolean mustExit;
  private volatile boolean hasDuplicateInstance;

  MembershipListener(Consumer<String> onExit, Consumer<CrdsData.Vote> votes) {
    this.onExit = onExit;
    this.votes = votes;
  }

  /// Sets the test for this node's advertised gossip address, which is known only after binding.
  void recognizeOwnAddress(Predicate<Endpoint> test) {
    isOwnAddress = test;
  }

  /// Reports, once, why the node must exit.
  void requestExit(String reason) {
    if (!mustExit) {
      mustExit = true;
      onExit.accept(reason);
    }
  }

  boolean mustExit() {
    return mustExit;
  }

  boolean hasDuplicateInstance() {
    return hasDuplicateInstance;
  }

  @Override
  public void vote(CrdsData.Vote vote) {
    votes.accept(vote);
  }

  @Override
  public void duplicateInstance(ContactInfo other) {
    if (other.socket(SocketKey.GOSSIP).filter(isOwnAddress).isPresent()) {
      requestExit(
          "gossip: duplicate instance: an earlier process at this address has a later start time,"
              + " probably because the clock was set back; restart the node");
      return;
    }
    hasDuplicateInstance = true;
    requestExit(
        "gossip: duplicate instance: a newer node at "
            + other.socket(SocketKey.GOSSIP).map(Endpoint::toString).orElse("no address")
            + " uses the same identity; give this node its own --identity (see 'vexor keygen'), since a restart with this one would stop that node");
  }
}
