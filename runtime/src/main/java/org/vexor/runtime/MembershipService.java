package org.vexor.runtime;

import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Stream;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.runtime.cluster.GossipRow;
import org.vexor.runtime.cluster.GossipVisibility;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.cluster.ProxyUsage;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.NodeFailure;
import org.vexor.turbine.tvu.TvuReceiver;

/// Joins gossip, and keeps the node's ports advertised.
final class MembershipService extends ReportingService {
  private final Membership gossip;

  MembershipService(NodeContext node, TvuService tvu) throws ConfigException {
    NodeEnvironment host = node.environment();
    Map<SocketKey, Endpoint> localAddresses = new EnumMap<>(SocketKey.class);
    node.sockets.forEach((key, local) -> localAddresses.put(key, local.get()));
    JoinPlan plan = node.cluster.joinPlan().orElseThrow();
    gossip =
        Membership.open(
            plan.withAdvertised(
                reached -> advertised(node, plan, tvu.receiver(), reached),
                node.config.ports.advertiseSharedTvu()),
            new Membership.Host(
                host.engine("gossip", EngineOptions.ETHERNET),
                host::currentTimeMillis,
                host.random(),
                host::background),
            host::nanoTime,
            localAddresses,
            node.stakes()::current,
            node.log().named("gossip"),
            reason -> node.supervisor().fail(new NodeFailure(reason, null, isRestartable())),
            node.subscriptions().gossipVotes);
    if (host.proxyUsage().equals(ProxyUsage.NONE)) {
      gossip.enableFastRestart();
    }
    gossip.workers().forEach(node.supervisor()::add);
    node.supervisor()
        .everySecond(
            () -> {
              node.sockets.forEach((key, local) -> gossip.updateAddress(key, local.get()));
              gossip.tick(host.nanoTime());
            });
    tvu.watch().receiveHealth().joined(new GossipVisibility(gossip));
    rows.add(new GossipRow(gossip));
  }

  Membership membership() {
    return gossip;
  }

  private boolean isRestartable() {
    return !gossip.hasDuplicateInstance();
  }

  /// Returns the address to advertise for a socket. If a proxy is required, its address replaces a
  /// configured bind address, which must stay hidden.
  private static Endpoint advertised(
      NodeContext node, JoinPlan plan, TvuReceiver receiver, Endpoint reached) {
    boolean isHidden =
        node.environment().proxyUsage().isRequired()
            && Stream.concat(Stream.of(node.bindAddress(), plan.bind()), node.config.votor.stream())
                .anyMatch(own -> own.withPort(reached.port()).equals(reached));
    return node.config.ports.advertised(
        isHidden ? plan.publicAddress().withPort(reached.port()) : reached,
        receiver.port().localEndpoint().port());
  }

  @Override
  public void close() {
    gossip.close();
  }
}
