package org.vexor.node.sending;

import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.NodeFeed;
import org.vexor.runtime.Service;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.sending.GossipContacts;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.Octets;
import org.vexor.tpu.landing.ClusterFeed;
import org.vexor.tpu.leader.LeaderContacts;
import org.vexor.tpu.leader.PlannedLeader;
import org.vexor.tpu.vote.VoteGossip;

/// A transaction sender's connection to the cluster. It joins gossip to learn the addresses of
/// other nodes and, if a TVU address is given, runs a [VexorNode] that receives blocks.
/// Thread-safe, except for [#start] and [#close].
public final class ClusterLink implements ClusterFeed {
  /// The number of votes that gossip keeps per identity, each under its own index (Agave's
  /// `MAX_VOTES`).
  private static final int MAX_GOSSIP_VOTES = 12;

  private final JoinPlan plan;
  private final Optional<Endpoint> tvuAddress;
  private final PrintWriter output;
  private final GossipContacts contacts;
  private final GossipVoters voters = new GossipVoters();
  private final NodeFeed feed = new NodeFeed();
  private volatile Optional<Membership> membership = Optional.empty();
  private volatile Optional<VexorNode> node = Optional.empty();

  /// Creates the link without opening any port; see [#start].
  ///
  /// @param plan how to join gossip. Its identity must not be in use by another process, because
  ///   that process would stop when it detects the duplicate.
  /// @param tvuAddress the local address on which to receive shreds; empty to join gossip without
  ///   advertising a TVU port
  /// @param output the writer to which this node's identity, addresses and errors are printed
  public ClusterLink(JoinPlan plan, Optional<Endpoint> tvuAddress, PrintWriter output) {
    this.plan = plan;
    this.tvuAddress = tvuAddress;
    this.output = output;
    contacts =
        new GossipContacts(
            () -> membership.map(gossip -> gossip.node().contacts()).orElse(List.of()),
            this::mayContact);
  }

  private boolean mayContact(Endpoint address) {
    return membership.filter(gossip -> gossip.mayContact(address)).isPresent();
  }

  /// Opens the ports and joins gossip.
  @Override
  public void start(SlotKeys leaders) {
    if (tvuAddress.isEmpty()) {
      membership =
          Optional.of(
              Membership.join(
                  plan, Map.of(), Map::of, NodeLog.to(output), () -> {}, voters::onVote));
      return;
    }
    VexorNode startedNode = startNode(tvuAddress.get(), leaders);
    node = Optional.of(startedNode);
    membership = startedNode.context().membership();
    var _ =
        startedNode
            .termination()
            .exceptionally(
                failure -> {
                  output.println("no longer receiving blocks: " + failure.getMessage());
                  return null;
                });
    output.println("gossip joined as " + plan.identity().publicKey());
    output.println("  shred version " + plan.shredVersion());
    membership
        .orElseThrow()
        .sockets()
        .forEach((key, address) -> output.println("  %-13s %s".formatted(key.text(), address)));
    output.flush();
  }

  private VexorNode startNode(Endpoint bindAddress, SlotKeys leaders) {
    var voteSubscriber =
        new Service() {
          @Override
          public void prepare(NodeContext context) {
            context.subscriptions().gossipVotes(voters::onVote);
          }
        };
    return TemporaryNode.start(
        NodeConfig.builder()
            .leaders(leaders::leader)
            .repair(ChainLimits.WITHOUT_REPAIR)
            .service(feed)
            .service(voteSubscriber),
        plan,
        bindAddress);
  }

  @Override
  public void onBlock(CompleteBlocks listener) {
    feed.onBlock(listener);
  }

  @Override
  public LeaderContacts contacts() {
    return contacts;
  }

  @Override
  public boolean receivesBlocks() {
    return tvuAddress.isPresent();
  }

  /// The shred version of the cluster.
  public int shredVersion() {
    return plan.shredVersion();
  }

  /// Returns the address that each node advertises in gossip for the socket type `key`. Addresses
  /// that this node is not allowed to contact are omitted.
  public Map<Pubkey, InetSocketAddress> sockets(SocketKey key) {
    Map<Pubkey, InetSocketAddress> sockets = new HashMap<>();
    membership.map(gossip -> gossip.node().contacts()).orElse(List.of()).stream()
        .map(KnownContact::info)
        .forEach(
            node ->
                node.socket(key)
                    .filter(this::mayContact)
                    .ifPresent(address -> sockets.put(node.owner(), address.toSocketAddress())));
    return sockets;
  }

  /// The nodes whose votes arrive through gossip.
  public GossipVoters voters() {
    return voters;
  }

  /// The other nodes that advertise a TPU QUIC port, whether or not they vote. The leaders are
  /// among them.
  public List<Pubkey> tpuNodes() {
    return membership.map(gossip -> gossip.node().contacts()).orElse(List.of()).stream()
        .map(KnownContact::info)
        .filter(info -> !info.owner().equals(plan.identity().publicKey()))
        .filter(info -> info.socket(SocketKey.TPU_QUIC).isPresent())
        .map(ContactInfo::owner)
        .toList();
  }

  /// Whether a complete block has arrived; always true without a TVU address.
  public boolean hasReceivedBlock() {
    return tvuAddress.isEmpty()
        || node.filter(runningNode -> runningNode.context().receiver().finishedBlocks() > 0)
            .isPresent();
  }

  @Override
  public long newestSlot() {
    return feed.newestSlot();
  }

  /// Whether `leaders` is not empty and gossip has contact info for all of them.
  public boolean hasContactInfoFor(List<PlannedLeader> leaders) {
    return !leaders.isEmpty()
        && leaders.stream()
            .allMatch(leader -> contacts.contact(leader.contact().identity()).isPresent());
  }

  /// Returns a publisher that pushes vote transactions to gossip under this node's identity.
  public VoteGossip votes() {
    return (transaction, slot) ->
        membership.isPresent()
            && membership
                .get()
                .node()
                .publish(
                    wallclockMs ->
                        List.of(
                            new CrdsData.Vote(
                                (int) (slot % MAX_GOSSIP_VOTES),
                                plan.identity().publicKey(),
                                Octets.of(transaction),
                                wallclockMs)));
  }

  /// Leaves gossip and closes the ports.
  @Override
  public void close() {
    node.ifPresentOrElse(VexorNode::close, () -> membership.ifPresent(Membership::close));
  }
}
