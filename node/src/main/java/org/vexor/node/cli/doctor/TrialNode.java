package org.vexor.node.cli.doctor;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.vexor.gossip.node.KnownContact;
import org.vexor.node.sending.TemporaryNode;
import org.vexor.packet.DropReason;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.cluster.GossipVisibility;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.turbine.repair.MissingShred;
import org.vexor.turbine.repair.RepairClient;
import org.vexor.turbine.tvu.TvuReceiver;

/// A short-lived unstaked node that tests a cluster: it tries to join gossip, receive shreds,
/// obtain a repair response and verify a finalization certificate. Not thread-safe.
final class TrialNode implements Service {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  /// If no peer that serves repair is discovered within this time, the cluster is assumed to have
  /// none.
  private static final long DISCOVERY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

  /// The number of recent slots, ending with the RPC node's current slot, through which the repair
  /// requests cycle. One slot is not enough, because its leader may have skipped it.
  private static final int PROBED_SLOTS = 8;

  private final ClusterSetup setup;

  /// The identity, shred version, addresses and entrypoints with which the node joins gossip.
  private final JoinPlan plan;

  /// The source of the leader schedule, stakes and validator sets; empty if the leader schedule
  /// could not be fetched.
  private final Optional<EpochFollower> follower;

  private final LongSupplier clockNs;
  private final CertificateProbe certificateProbe;

  /// Whether the current epoch's validator set is known, without which no certificate can be
  /// verified.
  private final boolean hasValidatorSet;

  private final LongAdder turbineShredCount = new LongAdder();

  /// False if the discovery timeout has expired and no known peer serves repair.
  private boolean mayHaveRepairPeers = true;

  TrialNode(
      ClusterSetup setup, JoinPlan plan, Optional<EpochFollower> follower, LongSupplier clockNs) {
    this.setup = setup;
    this.plan = plan;
    this.follower = follower;
    this.clockNs = clockNs;
    certificateProbe =
        new CertificateProbe(
            slot -> follower.flatMap(epochs -> epochs.ranks(slot)), plan.shredVersion());
    hasValidatorSet =
        follower.flatMap(epochs -> epochs.ranks(epochs.latestPoll().slot())).isPresent();
  }

  /// Runs the node until nothing remains to wait for or the timeout expires, then adds the results
  /// of the gossip, shreds, repair and certificate checks to `report`.
  ///
  /// @throws org.vexor.packet.PortException if the node cannot start, for example because a port
  ///   cannot be bound or the entrypoints no longer respond
  void run(Duration timeout, ClusterReport report) throws InterruptedException {
    // Without a leader schedule, the leader lookup always returns false: no leader is known.
    NodeConfig.Builder config =
        NodeConfig.builder()
            .leaders(follower.map(EpochFollower::leaders).orElse((_, _) -> false))
            .stakes(follower.map(EpochFollower::stakes).orElse(Map.of()))
            .ports(setup.ports())
            .service(this);
    setup.receive().applyTo(config);
    try (VexorNode node = start(config)) {
      Membership membership = node.context().membership().orElseThrow();
      RepairClient repair = node.context().repairClient().orElseThrow();
      awaitChecks(membership, repair, timeout);
      node.termination().getNow(null); // Throws if the node has failed.
      addResults(membership, node.context().receiver(), repair, report);
    }
  }

  /// Starts the node, and interrupts it after [#START_TIMEOUT]: a node waits indefinitely for the
  /// bound ports of a MASQUE proxy.
  private VexorNode start(NodeConfig.Builder config) throws InterruptedException {
    var task =
        new FutureTask<>(
            () -> TemporaryNode.start(config, plan, setup.tvuAddress(), setup.routes()));
    Thread thread = Thread.ofPlatform().daemon().name("trial-node-start").start(task);
    if (!thread.join(START_TIMEOUT)) {
      thread.interrupt();
    }
    try {
      return task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }

  @Override
  public void prepare(NodeContext node) {
    node.subscriptions().blocks(certificateProbe);
    node.subscriptions().turbineShreds((_, _, _) -> turbineShredCount.increment());
  }

  /// Waits until [#isDone] or until the timeout expires. If an RPC node is available, each poll
  /// requests the highest shred of a recent slot, until a repair response has arrived.
  private void awaitChecks(Membership membership, RepairClient repair, Duration timeout)
      throws InterruptedException {
    long startNs = clockNs.getAsLong();
    for (long pollCount = 1; !isDone(membership, repair); pollCount++) {
      long elapsedNs = clockNs.getAsLong() - startNs;
      if (elapsedNs >= timeout.toNanos()) {
        return;
      }
      mayHaveRepairPeers = elapsedNs < DISCOVERY_TIMEOUT_NS || !membership.repairPeers().isEmpty();
      if (follower.isPresent() && repair.shredsReceived() == 0) {
        long slot = Math.max(1, follower.get().latestPoll().slot() - pollCount % PROBED_SLOTS);
        // Request the highest shred that the peer has for the slot (index 0 or higher).
        boolean _ = repair.request(new MissingShred(slot, 0, true));
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /// Whether nothing remains to wait for. Without a leader schedule, only a gossip peer is awaited.
  /// With one, all of the following are awaited:
  ///
  /// - a gossip peer
  /// - a repair response, unless [#mayHaveRepairPeers] is false or there is no RPC node
  /// - a shred from turbine and, if the validator set is known, a valid certificate. Neither is
  ///   awaited if another node advertises a TVU on this host's public IP address
  ///   ([Membership#sharedAddress]), because turbine may then send the shreds to that node.
  private boolean isDone(Membership membership, RepairClient repair) {
    boolean shredChecksDone =
        (membership.sharedAddress().isPresent()
                || (turbineShredCount.sum() > 0
                    && (certificateProbe.isVerified() || !hasValidatorSet)))
            && (repair.shredsReceived() > 0 || !mayHaveRepairPeers || follower.isEmpty());
    return !membership.node().contacts().isEmpty() && (!hasLeaders() || shredChecksDone);
  }

  private boolean hasLeaders() {
    return follower.isPresent() || setup.receive().leaders().isPresent();
  }

  private void addResults(
      Membership membership, TvuReceiver receiver, RepairClient repair, ClusterReport report) {
    List<KnownContact> peers = membership.node().contacts();
    if (peers.isEmpty()) {
      report.addProblem(
          "gossip",
          "no peers",
          "check the clock, and that UDP passes both ways on the gossip port");
    } else {
      report.addOk(
          "gossip",
          "%d peers, %d of them staked"
              .formatted(
                  peers.size(), peers.stream().filter(peer -> peer.stakeLamports() > 0).count()));
    }
    if (!hasLeaders()) {
      report.addSkipped("needs the leader schedule", "shreds", "repair", "certificate");
      return;
    }
    Map<String, Long> drops = new TreeMap<>(receiver.counters().drops());
    drops.put(
        "sender_not_allowed", receiver.engine().counters().dropped(DropReason.RECEIVE_NOT_ALLOWED));
    drops.values().removeIf(count -> count == 0);
    String shredSummary =
        turbineShredCount.sum()
            + " verified shreds from turbine"
            + (drops.isEmpty() ? "" : "; dropped " + drops);
    Optional<Problem> addressConflict = membership.sharedAddress();
    if (addressConflict.isPresent()) {
      report.addProblem("shreds", addressConflict.get().reason(), addressConflict.get().action());
    } else if (turbineShredCount.sum() > 0) {
      report.addOk("shreds", shredSummary);
    } else if (drops.isEmpty()) {
      var health = new ReceiveHealth(receiver, clockNs);
      health.joined(new GossipVisibility(membership));
      follower.ifPresent(
          epochs -> health.compareWith(() -> epochs.latestPoll().slot(), epochs::observation));
      Problem silence = health.diagnoseSilence();
      report.addProblem("shreds", silence.reason(), silence.action());
    } else {
      report.addProblem(
          "shreds",
          shredSummary,
          "check the TVU port and --tvu-allow, and that the leader schedule and --entrypoint belong to the same cluster");
    }
    if (follower.isEmpty()) {
      report.addSkipped("needs an RPC node", "repair", "certificate");
      return;
    }
    String repairSummary =
        "%d of %d requests answered; %d peers serve repair"
            .formatted(
                repair.shredsReceived(), repair.requestsSent(), membership.repairPeers().size());
    if (repair.shredsReceived() > 0) {
      report.addOk("repair", repairSummary);
    } else if (!peers.isEmpty() && membership.repairPeers().isEmpty()) {
      report.addWarning(
          "repair",
          "no peer advertises a repair port",
          "run a peer with --ledger, which serves repair");
    } else {
      report.addProblem(
          "repair",
          repairSummary,
          "check the clock, and that outbound UDP and its replies are allowed");
    }
    if (addressConflict.isPresent() && !certificateProbe.isVerified()) {
      report.addSkipped("needs shreds", "certificate");
    } else if (hasValidatorSet) {
      certificateProbe.addResultTo(report);
    } else {
      report.addSkipped("needs the validator set", "certificate");
    }
  }
}
