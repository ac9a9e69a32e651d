package org.vexor.runtime;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.runtime.cluster.GossipRow;
import org.vexor.runtime.cluster.GossipVisibility;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.NodeFailure;

/// Joins gossip, and keeps the node's ports advertised.
final class MembershipService extends ReportingService {
  private Optional<Membership> membership = Optional.empty();

  @Override
  public void start(NodeContext node) throws ConfigException {
    NodeEnvironment host = node.environment();
    Map<SocketKey, Endpoint> served = new EnumMap<>(SocketKey.class);
    node.sockets.forEach((key, local) -> served.put(key, local.get()));
    Membership gossip =
        Membership.open(
            node.cluster
                .join()
                .orElseThrow()
                .withSharedAddress(node.config.ports.advertiseSharedTvu())
                .withAdvertised(
                    reached ->
                        node.config.ports.advertised(
                            reached, node.receiver().port().localEndpoint().port())),
            new Membership.Host(
                host.engine("gossip", EngineOptions.DEFAULT),
                host::currentTimeMillis,
                host.random(),
                host::background),
            served,
            node.stakes()::current,
            node.log().named("gossip"),
            why -> node.supervisor().fail(new NodeFailure(why, null)),
            node.subscribe().gossipVotes);
    membership = Optional.of(gossip);
    node.membership = membership;
    gossip.workers().forEach(node.supervisor()::add);
    node.supervisor()
        .everySecond(
            () -> {
              node.sockets.forEach((key, local) -> gossip.moved(key, local.get()));
              gossip.tick(host.nanoTime());
            });
    node.watch().hearing().joined(new GossipVisibility(gossip));
    rows.add(new GossipRow(gossip));
  }

  @Override
  public void close() {
    membership.ifPresent(Membership::close);
  }
}
