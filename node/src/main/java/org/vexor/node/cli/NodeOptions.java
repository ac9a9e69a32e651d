package org.vexor.node.cli;

import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.turbine.tvu.TvuReceiver;
import picocli.CommandLine.Mixin;

/// The options of `vexor run` that make up the node's configuration.
final class NodeOptions {
  @Mixin private final NodePortOptions ports = new NodePortOptions();

  @Mixin final ClusterOptions cluster = new ClusterOptions();
  @Mixin final BackendOptions backend = new BackendOptions();
  @Mixin final ThreadOptions threads = new ThreadOptions();
  @Mixin private final LeaderOptions leader = new LeaderOptions();
  @Mixin private final FinalityOptions finality = new FinalityOptions();
  @Mixin final LedgerOptions ledger = new LedgerOptions();
  @Mixin private final StreamOptions stream = new StreamOptions();
  @Mixin private final RepairOptions repair = new RepairOptions();
  @Mixin private final CheckOptions check = new CheckOptions();
  @Mixin private final SenderOptions sender = new SenderOptions();
  @Mixin private final RetransmitOptions retransmit = new RetransmitOptions();
  @Mixin private final SourceOptions source = new SourceOptions();

  /// Reads the options and the files that they name. Keeps no port open and starts no thread.
  NodeConfig.Builder configure() throws UserException {
    ClusterConfig access = cluster.access();
    Endpoint tvu = ports.tvu(access);
    NodeConfig.Builder node =
        NodeConfig.builder()
            .cluster(ports.withGossip(access, tvu))
            .ports(ports.config())
            .tvu(backend.selection(tvu, TvuReceiver.engineOptions(threads.threading())))
            .threading(threads.threading())
            .idle(threads.idle());
    leader.slotLeaders().ifPresent(node::leaders);
    threads.configure(node);
    cluster.configure(node);
    finality.configure(node);
    ledger.configure(node);
    stream.configure(node);
    repair.configure(node);
    check.configure(node);
    sender.configure(node);
    retransmit.configure(node);
    source.configure(node, threads.idle(), backend.networkInterface(), cluster.identity());
    return node;
  }
}
