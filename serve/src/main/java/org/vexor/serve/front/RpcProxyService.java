package org.vexor.serve.front;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.NodeFailure;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.send.LeaderPaths;

/// Serves JSON-RPC from a running node: sends transactions to the leaders, and forwards what the
/// node cannot answer.
public final class RpcProxyService implements Service {
  /// Supplies the routes to leaders, which may wait for a MASQUE proxy.
  public interface Routes {
    Egress get() throws ConfigException;
  }

  private final InetSocketAddress address;
  private final String version;
  private final Routes routes;
  private final NodeFeed feed = new NodeFeed();
  private Optional<NodeFront> front = Optional.empty();

  public RpcProxyService(InetSocketAddress address, String version, Routes routes) {
    this.address = address;
    this.version = version;
    this.routes = routes;
  }

  @Override
  public void prepare(NodeContext node) {
    node.subscribe().transactions(feed.visitor());
    node.subscribe().blocks(feed);
  }

  @Override
  public void start(NodeContext node) throws ConfigException {
    Membership gossip = node.membership().orElseThrow();
    feed.connect(() -> gossip.node().contacts(), gossip::mayContact, node.receiver()::newestSlot);
    var nodes =
        new GossipNodes(
            node.identity().publicKey(),
            gossip.sockets(),
            version,
            node.shredVersion(),
            () -> gossip.node().contacts());
    Egress egress = routes.get();
    try {
      front =
          Optional.of(
              NodeFront.open(
                  node.rpcClient().orElseThrow(),
                  new NodeFront.Plan(
                      address,
                      loops ->
                          node.openDynamicPort(
                              "TPU client", port -> bind(node, egress, loops, port)),
                      node.identity(),
                      feed,
                      node.epochs().orElseThrow().leaders(),
                      nodes,
                      version,
                      node.log().named("rpc")::info)));
    } catch (RpcException e) {
      throw new NodeFailure("cannot start the RPC proxy: " + e.getMessage(), null); // transient
    } catch (IOException | IllegalStateException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    node.supervisor().watch("rpc", front.get().executor());
    Endpoint at = Endpoint.of(front.get().address());
    node.log()
        .named("rpc")
        .info(
            "  JSON-RPC      http://%s, subscriptions ws://%s"
                .formatted(at, at.withPort(at.port() + (address.getPort() == 0 ? 0 : 1))));
  }

  private static LeaderPaths bind(NodeContext node, Egress egress, PortLoops loops, int port) {
    InetSocketAddress local = node.bindAddress().withPort(port).toSocketAddress();
    try {
      return egress.leaders(loops, local, 1, node.identity()).paths();
    } catch (IllegalStateException e) {
      throw new PortException(String.valueOf(e.getMessage()), e);
    }
  }

  /// The running proxy, once started.
  public Optional<NodeFront> front() {
    return front;
  }

  @Override
  public List<ComponentStatus> status() {
    return front.map(NodeFront::status).orElse(List.of());
  }

  @Override
  public void close() {
    front.ifPresent(NodeFront::close);
  }
}
