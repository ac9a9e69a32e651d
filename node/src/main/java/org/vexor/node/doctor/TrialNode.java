package org.vexor.node.doctor;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.repair.MissingShred;
import org.vexor.turbine.repair.RepairClient;
import org.vexor.turbine.repair.RepairDesk;
import org.vexor.turbine.tvu.ThreadingMode;
import org.vexor.turbine.tvu.TvuReceiver;

/// A short-lived unstaked node that joins gossip, receives shreds, requests a repair and verifies a
/// certificate. TVU and repair run on the calling thread, on sockets. Not thread-safe.
final class TrialNode {
  private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// After this time, a cluster in which no peer serves repair is taken as such.
  private static final long DISCOVERY_NS = TimeUnit.SECONDS.toNanos(20);

  /// Repair is requested for this many slots below the RPC node's in turn, as some are skipped.
  private static final int PROBED_SLOTS = 8;

  private final JoinPlan plan;
  private final Optional<EpochFollower> follower;
  private final LongSupplier clockNs;
  private final RepairDesk desk = new RepairDesk();
  private final CertificateProbe certificates;
  private final boolean hasValidatorSet;
  private long turbineShreds;
  private boolean hasRepairPeers = true;

  TrialNode(JoinPlan plan, Optional<EpochFollower> follower, LongSupplier clockNs) {
    this.plan = plan;
    this.follower = follower;
    this.clockNs = clockNs;
    certificates =
        new CertificateProbe(slot -> follower.flatMap(rpc -> rpc.ranks(slot)), plan.shredVersion());
    hasValidatorSet = follower.flatMap(rpc -> rpc.ranks(rpc.known().slot())).isPresent();
  }

  /// Runs until every check that can be made has passed, or until the timeout.
  ///
  /// @throws org.vexor.packet.PortException if a port cannot be bound
  void run(Endpoint tvu, Duration timeout, ClusterReport report) throws InterruptedException {
    try (PacketEngine tvuEngine =
            PacketEngines.local(TvuReceiver.engineOptions(ThreadingMode.SHARED));
        PacketEngine repairEngine = PacketEngines.local(EngineOptions.DEFAULT)) {
      TvuReceiver receiver = receiver(tvuEngine, tvu);
      try (Membership membership =
          Membership.join(
              plan,
              Map.of(SocketKey.TVU, receiver.port().localEndpoint()),
              () -> follower.map(EpochFollower::stakes).orElse(Map.of()),
              (_, _) -> {},
              () -> {})) {
        var repair =
            new RepairClient(
                new RepairClient.Wiring(
                    repairEngine,
                    PortOptions.bind(tvu.withPort(0)),
                    new Ed25519Signer(plan.identity()),
                    new Ed25519Verifier(),
                    desk,
                    membership::repairPeers,
                    clockNs,
                    System::currentTimeMillis,
                    new SecureRandom()));
        drive(membership, receiver, repair, timeout);
        report(membership, receiver, repair, report);
      } finally {
        receiver.onClose();
      }
    }
  }

  private TvuReceiver receiver(PacketEngine engine, Endpoint tvu) {
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            engine,
            PortOptions.bind(tvu),
            plan.shredVersion(),
            follower.map(EpochFollower::leaders).orElse((_, _) -> false),
            new Ed25519Verifier(),
            AssemblerOptions.live(BlockChecks.NONE),
            clockNs,
            certificates,
            ShredSink.NONE,
            ShredSink.NONE,
            Optional.of(desk),
            (_, _, _) -> turbineShreds++));
  }

  private void drive(
      Membership membership, TvuReceiver receiver, RepairClient repair, Duration timeout)
      throws InterruptedException {
    long startNs = clockNs.getAsLong();
    long ticks = 0;
    for (long nowNs = startNs;
        nowNs - startNs < timeout.toNanos() && !isDone(membership, repair);
        nowNs = clockNs.getAsLong()) {
      if (nowNs - startNs >= ticks * TICK_NS) {
        ticks++;
        membership.tick(nowNs);
        hasRepairPeers = nowNs - startNs < DISCOVERY_NS || !membership.repairPeers().isEmpty();
        if (follower.isPresent() && repair.answered() == 0) {
          long slot = Math.max(1, follower.get().known().slot() - ticks % PROBED_SLOTS);
          boolean _ = desk.report(new MissingShred(slot, 0, true));
        }
      }
      if (receiver.doWork() + repair.doWork() == 0) {
        Thread.sleep(1);
      }
    }
  }

  private boolean isDone(Membership membership, RepairClient repair) {
    boolean receives =
        (membership.sharedAddress().isPresent()
                || (turbineShreds > 0 && (certificates.isVerified() || !hasValidatorSet)))
            && (repair.answered() > 0 || !hasRepairPeers);
    return !membership.node().contacts().isEmpty() && (follower.isEmpty() || receives);
  }

  private void report(
      Membership membership, TvuReceiver receiver, RepairClient repair, ClusterReport report) {
    List<KnownContact> peers = membership.node().contacts();
    if (peers.isEmpty()) {
      report.problem(
          "gossip",
          "no peers",
          "check the clock, and that UDP passes both ways on the gossip port");
    } else {
      report.ok(
          "gossip",
          "%d peers, %d of them staked"
              .formatted(
                  peers.size(), peers.stream().filter(peer -> peer.stakeLamports() > 0).count()));
    }
    if (follower.isEmpty()) {
      report.skipped("needs the leader schedule", "shreds", "repair", "certificate");
      return;
    }
    Map<String, Long> drops = new TreeMap<>(receiver.counters().drops());
    drops.values().removeIf(count -> count == 0);
    String shreds =
        turbineShreds
            + " verified shreds from turbine"
            + (drops.isEmpty() ? "" : "; dropped " + drops);
    Optional<ReceiveHealth.Trouble> shared = membership.sharedAddress();
    if (shared.isPresent()) {
      report.problem("shreds", shared.get().why(), shared.get().action());
    } else if (turbineShreds > 0) {
      report.ok("shreds", shreds);
    } else {
      report.problem(
          "shreds",
          shreds,
          "check the TVU port, and that --rpc and --entrypoint belong to the same cluster");
    }
    String repairs =
        "%d of %d requests answered; %d peers serve repair"
            .formatted(repair.answered(), repair.asked(), membership.repairPeers().size());
    if (repair.answered() > 0) {
      report.ok("repair", repairs);
    } else if (!peers.isEmpty() && membership.repairPeers().isEmpty()) {
      report.warn(
          "repair",
          "no peer advertises a repair port",
          "run a peer with --ledger, which serves repair");
    } else {
      report.problem(
          "repair", repairs, "check the clock, and that outbound UDP and its replies are allowed");
    }
    if (shared.isPresent() && !certificates.isVerified()) {
      report.skipped("needs shreds", "certificate");
    } else if (hasValidatorSet) {
      certificates.report(report);
    } else {
      report.skipped("needs the validator set", "certificate");
    }
  }
}
