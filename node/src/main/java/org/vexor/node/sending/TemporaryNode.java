package org.vexor.node.sending;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortException;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.cluster.Entrypoints;
import org.vexor.runtime.cluster.JoinPlan;
import org.vexor.runtime.cluster.ProxyUsage;
import org.vexor.runtime.status.ConfigException;

/// Starts the short-lived node with which a CLI command, such as `vexor send`, receives blocks. The
/// node does not use AF_XDP or an RPC node.
public final class TemporaryNode {
  /// Opens ports as `routes` does, but never with AF_XDP. Its `sleep` throws, so that the node
  /// fails instead of waiting to retry unresponsive entrypoints. Waiting is pointless, because the
  /// entrypoints responded to the command just before the node was started.
  private record Environment(NodeEnvironment routes) implements NodeEnvironment {
    @Override
    public PacketEngine tvuEngine(Selection selection) throws ConfigException {
      return routes.isDirect("tvu")
          ? PacketEngines.local(selection.engine())
          : routes.tvuEngine(selection);
    }

    @Override
    public PacketEngine engine(String role, EngineOptions options) throws ConfigException {
      return routes.engine(role, options);
    }

    @Override
    public ProxyUsage proxyUsage() {
      return routes.proxyUsage();
    }

    @Override
    public void sleep(Duration duration) {
      throw new PortException("the entrypoints have stopped responding", "check --entrypoint");
    }
  }

  private TemporaryNode() {}

  /// Starts a node that joins the cluster according to `plan` and receives shreds at `tvu`.
  ///
  /// @param config a builder that already holds the leader schedule and the services that the
  ///   command needs
  /// @throws PortException if a port cannot be bound, or the entrypoints do not respond
  public static VexorNode start(NodeConfig.Builder config, JoinPlan plan, Endpoint tvu) {
    return start(config, plan, tvu, NodeEnvironment.SYSTEM);
  }

  /// Like [#start(NodeConfig.Builder, JoinPlan, Endpoint)], with the ports that `routes` opens,
  /// such as those of a proxy.
  public static VexorNode start(
      NodeConfig.Builder config, JoinPlan plan, Endpoint tvu, NodeEnvironment routes) {
    var entrypoints = new Entrypoints(plan.entrypoints().stream().map(Endpoint::toString).toList());
    try {
      return VexorNode.start(
          config
              .environment(new Environment(routes))
              .cluster(
                  new ClusterConfig(
                      entrypoints, List.of(), Optional.empty(), Optional.of(plan.bind())))
              .shredVersion(plan.shredVersion())
              .identity(plan.identity())
              .tvu(Selection.automatic(tvu))
              .warmUp(Optional.empty())
              .build());
    } catch (ConfigException e) {
      throw new PortException(String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new PortException("interrupted while joining the cluster", e);
    }
  }
}
