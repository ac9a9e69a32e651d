package org.vexor.runtime;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.ClusterStartup;
import org.vexor.runtime.cluster.ConsensusMonitor;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.cluster.LeadersRow;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.finality.FinalityTracker;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.turbine.tvu.TvuReceiver;

/// Fetches the shred version, public address and leader schedule before the other services start,
/// and then tracks the cluster's epochs.
final class ClusterService extends ReportingService {
  private final List<RpcClient> openClients = new CopyOnWriteArrayList<>();
  private Optional<RpcClients> clients = Optional.empty();
  private Optional<EpochFollower> follower = Optional.empty();
  private Optional<JoinPlan> joinPlan = Optional.empty();

  /// Queries the RPC node and the entrypoints, and waits while either is down.
  void connect(NodeContext node) throws ConfigException, InterruptedException {
    NodeConfig config = node.config;
    NodeEnvironment host = node.environment();
    Endpoint local = host.proxyUsage().localAddress(config.cluster.gossip(node.bindAddress()));
    var startup =
        new ClusterStartup(
            config.cluster,
            () -> host.query(config.cluster.entrypoints(), local),
            host::sleep,
            node.log(),
            host::onStartupWait);
    if (config.hasRpc()) {
      clients =
          Optional.of(
              config.cluster.rpcClients(() -> Instant.ofEpochMilli(host.currentTimeMillis())));
      EpochFollower epochs =
          startup.follow(open(host, /* hasPriority= */ true).orElseThrow(), host::nanoTime);
      follower = Optional.of(epochs);
      node.supervisor().add(epochs.worker());
    }
    if (config.joinsGossip()) {
      joinPlan =
          Optional.of(
              startup.plan(
                  node.identity(),
                  node.bindAddress(),
                  config.shredVersion.map(OptionalInt::of).orElseGet(OptionalInt::empty),
                  config.contacts,
                  follower,
                  config.ports.publicAddress().isPresent(),
                  host.proxyUsage()));
    }
  }

  /// Passes the cluster's consensus protocol and slot time on to gossip and the TVU, and adds the
  /// status rows.
  void watch(
      NodeContext node,
      TvuReceiver receiver,
      FinalityTracker finality,
      Optional<Membership> membership) {
    var consensus =
        new ConsensusMonitor(
            follower, finality.metrics()::newestSlot, receiver::finishedBlocks, node.log());
    rows.add(consensus);
    follower.ifPresent(epochs -> rows.add(new LeadersRow(epochs, receiver::newestSlot)));
    node.supervisor()
        .everySecond(
            () -> {
              consensus.tick();
              membership.ifPresent(gossip -> gossip.setTowerEnabled(!consensus.isAlpenglowEpoch()));
              follower.ifPresent(
                  epochs -> epochs.clusterParameters().slotMs().ifPresent(receiver::slotTime));
            });
  }

  Optional<RpcClient> open(NodeEnvironment host, boolean hasPriority) {
    Optional<RpcClient> client = clients.map(configured -> host.rpcClient(configured, hasPriority));
    client.ifPresent(openClients::add);
    return client;
  }

  Optional<EpochFollower> follower() {
    return follower;
  }

  Optional<JoinPlan> joinPlan() {
    return joinPlan;
  }

  @Override
  public void close() {
    openClients.forEach(RpcClient::close);
  }
}
