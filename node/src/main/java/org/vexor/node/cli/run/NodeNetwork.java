package org.vexor.node.cli.run;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.node.cli.options.MasqueClientStarter;
import org.vexor.node.cli.options.MasqueOptions;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeEnvironment;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.crypto.Keypair;

/// The addresses, packet backend and routes of a parsed `vexor run`, which `vexor doctor` checks.
public final class NodeNetwork {
  private final NodeOptions options;
  private final MasqueOptions masque;
  private final Selection tvu;

  NodeNetwork(NodeOptions options, MasqueOptions masque) throws ConfigException {
    this.options = options;
    this.masque = masque;
    tvu = options.tvu();
  }

  /// The TVU's address and packet backend.
  public Selection tvu() {
    return tvu;
  }

  public int receiveThreads() {
    return Math.max(1, options.threads.receiveThreadCount);
  }

  /// The entrypoints, the RPC nodes and the gossip address. Queries a localnet, without waiting.
  public ClusterConfig cluster() throws ConfigException {
    options.cluster.discoverLocalnet(Duration.ZERO, _ -> {});
    return options.clusterConfig(tvu.bind());
  }

  /// The configured leaders, stakes and TVU allowlist. Reads their files.
  public ReceiveSettings receiveSettings() throws ConfigException {
    return options.receiveSettings();
  }

  /// The dynamic port range and the advertised addresses.
  public PortConfig ports() throws ConfigException {
    return options.ports.config();
  }

  /// The expected shred version, if it is configured.
  public OptionalInt shredVersion() {
    return options.cluster.shredVersion();
  }

  /// The node's identity, if it is configured.
  public Optional<Keypair> identity() throws ConfigException {
    return options.cluster.identity();
  }

  /// The MASQUE settings, whether or not the proxy is enabled.
  public MasqueOptions masque() {
    return masque;
  }

  /// Starts the MASQUE client if a proxy is enabled, and routes outbound TCP as the node does.
  public MasqueClientStarter startProxyClient(Optional<Keypair> identity, PrintWriter messages)
      throws ConfigException {
    return MasqueClientStarter.begin(masque, identity, messages);
  }

  /// Returns the environment that opens UDP ports as the node does, locally or through the proxy.
  public static NodeEnvironment environment(MasqueClientStarter proxy) {
    return new ProxyEnvironment(proxy, new StartupMonitor());
  }
}
