package org.vexor.node.cli;

import org.vexor.runtime.NodeConfig;
import org.vexor.turbine.tvu.TvuReceiver;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of `vexor run` that make up the node's configuration.
final class NodeOptions {
  @Option(
      names = "--tvu-bind",
      paramLabel = "ADDR:PORT",
      defaultValue = "0.0.0.0:9004",
      description =
          "UDP address of the TVU, which receives shreds (default ${DEFAULT-VALUE}). A public cluster sends them to only one node per IP address")
  private String tvuBind = "";

  @Mixin final ClusterOptions cluster = new ClusterOptions();
  @Mixin final BackendOptions backend = new BackendOptions();
  @Mixin final ThreadOptions threads = new ThreadOptions();
  @Mixin private final LeaderOptions leader = new LeaderOptions();
  @Mixin private final FinalityOptions finality = new FinalityOptions();
  @Mixin private final LedgerOptions ledger = new LedgerOptions();
  @Mixin private final StreamOptions stream = new StreamOptions();
  @Mixin private final RepairOptions repair = new RepairOptions();
  @Mixin private final CheckOptions check = new CheckOptions();
  @Mixin private final SenderOptions sender = new SenderOptions();
  @Mixin private final RetransmitOptions retransmit = new RetransmitOptions();
  @Mixin private final SourceOptions source = new SourceOptions();

  /// Reads the options and the files that they name. Opens no port and starts no thread.
  NodeConfig.Builder configure() throws UserException {
    NodeConfig.Builder node =
        NodeConfig.builder()
            .tvu(
                backend.selection(
                    GossipNodeOptions.endpoint("--tvu-bind", tvuBind),
                    TvuReceiver.engineOptions(threads.threading())))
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
