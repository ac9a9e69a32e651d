package org.vexor.node.cli.run;

import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import org.vexor.base.MemoryBudget;
import org.vexor.node.cli.options.BackendOptions;
import org.vexor.node.cli.options.LeaderOptions;
import org.vexor.node.cli.options.NodePortOptions;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.PortConfig;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.tvu.TvuReceiver;
import picocli.CommandLine.Mixin;

/// The options of `vexor run` that make up the node's configuration.
final class NodeOptions {
  @Mixin final NodePortOptions ports = new NodePortOptions();

  @Mixin final ClusterOptions cluster = new ClusterOptions();
  @Mixin final BackendOptions backend = new BackendOptions();
  @Mixin final ThreadOptions threads = new ThreadOptions();
  @Mixin private final LeaderOptions leader = new LeaderOptions();
  @Mixin final FinalityOptions finality = new FinalityOptions();
  @Mixin final LedgerOptions ledger = new LedgerOptions();
  @Mixin private final StreamOptions stream = new StreamOptions();
  @Mixin final RepairOptions repair = new RepairOptions();
  @Mixin private final CheckOptions check = new CheckOptions();
  @Mixin private final TvuAllowOptions sender = new TvuAllowOptions();
  @Mixin private final RetransmitOptions retransmit = new RetransmitOptions();
  @Mixin final SourceOptions source = new SourceOptions();

  /// Filled by [#configure].
  final MemoryLimits memory = new MemoryLimits(MemoryBudget.HEAP_BYTES);

  /// Builds the node's configuration from the options and the files that they refer to. It leaves
  /// no port open and starts no thread.
  NodeConfig.Builder configure(Selection tvu, ClusterConfig clusterConfig) throws ConfigException {
    NodeConfig.Builder node =
        NodeConfig.builder()
            .cluster(clusterConfig)
            .ports(ports.config())
            .tvu(tvu)
            .threading(threads.threading())
            .idle(threads.idle());
    receiveSettings().applyTo(node);
    threads.configure(node);
    cluster.configure(node);
    finality.configure(node);
    ledger.configure(node);
    stream.configure(node.service(memory), memory);
    repair.configure(node);
    check.configure(node);
    retransmit.configure(node);
    source.configure(node, threads.idle(), backend.networkInterface());
    return node;
  }

  /// Returns the configured leaders, stakes and TVU allowlist. Reads their files.
  ReceiveSettings receiveSettings() throws ConfigException {
    return new ReceiveSettings(leader.slotLeaders(), cluster.readStakes(), sender.allowlist());
  }

  /// Returns the TVU's address and packet backend.
  Selection tvu() throws ConfigException {
    ClusterConfig clusterConfig = cluster.clusterConfig();
    Endpoint address = ports.tvu(clusterConfig, reservedPorts(ports.bindHost()));
    PortConfig portConfig = ports.config();
    Selection selection =
        backend.selection(address, TvuReceiver.engineOptions(threads.threading()));
    // The whole cluster is assumed to run on this host if all entrypoints are on loopback and no
    // public address is configured. Its shreds never pass through a NIC.
    boolean isLoopbackCluster =
        clusterConfig.entrypoints().areLoopback()
            && portConfig.publicAddress().isEmpty()
            && portConfig.publicTvu().isEmpty();
    return isLoopbackCluster && BackendOptions.isAutomatic(selection)
        ? selection.withPreference(BackendPreference.UDP, "all entrypoints are on loopback")
        : selection;
  }

  /// Returns the cluster, with the gossip address that goes with the TVU address `tvu`.
  ClusterConfig clusterConfig(Endpoint tvu) throws ConfigException {
    return ports.withGossip(cluster.clusterConfig(), tvu, reservedPorts(tvu));
  }

  /// Returns the addresses that the sources bind, by option.
  Map<String, Endpoint> sourceAddresses() throws ConfigException {
    return source.udpAddresses(backend.networkInterface());
  }

  /// Returns the ports that the sources, Votor and serve repair take on the IP address of `host`.
  Set<Integer> reservedPorts(Endpoint host) throws ConfigException {
    var reserved = new ArrayList<>(sourceAddresses().values());
    finality.votorAddress().ifPresent(reserved::add);
    repair.serveRepairPort().map(host::withPort).ifPresent(reserved::add);
    return PortConfig.portsTakenOn(host, reserved);
  }
}
