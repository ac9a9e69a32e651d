package org.vexor.node.cli.run;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.finality.ChainLimits;
import picocli.CommandLine.Option;

/// The options of the repair client, which requests missing shreds from peers, and of the repair
/// server, which answers such requests. If a finalized block cannot be repaired, the node reports
/// its slot as a gap in the finalized chain.
final class RepairOptions {

  // Picocli sets a negatable option to true for its declared name, even if that starts with "no".
  @Option(
      names = "--no-repair",
      negatable = true,
      description =
          "Do not request missing shreds from peers; the slots of incomplete blocks are"
              + " then reported as gaps in the finalized chain. --repair restores the default")
  private boolean isRepairDisabled;

  @Option(
      names = "--no-serve-repair",
      negatable = true,
      description =
          "Do not answer other nodes' repair requests; by default, or with --serve-repair, a node"
              + " with --ledger answers them, at up to 12 MB/s")
  private boolean isServeRepairDisabled;

  @Option(
      names = "--serve-repair-port",
      paramLabel = "PORT",
      description =
          "UDP port for repair requests from other nodes (default: a port of"
              + " --dynamic-port-range if set, or else the port of --tvu-bind plus 1, or"
              + " another free port if that is in use)")
  private @Nullable Integer repairServerPort;

  @Option(
      names = "--backfill-slots",
      paramLabel = "SLOTS",
      defaultValue = "10000",
      description =
          "Maximum number of missed slots to repair after an outage or restart; older slots"
              + " are reported as a gap. 10000 slots are about 35 minutes of mainnet"
              + " (default ${DEFAULT-VALUE})")
  private int backfillSlots;

  @Option(
      names = "--repair-timeout",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description =
          "Seconds to wait for a finalized block that no peer serves, before reporting a gap (default ${DEFAULT-VALUE})")
  private int timeoutSeconds;

  Optional<Integer> serveRepairPort() {
    return Optional.ofNullable(repairServerPort);
  }

  void configure(NodeConfig.Builder node) {
    node.repair(
            new ChainLimits(!isRepairDisabled, backfillSlots, Duration.ofSeconds(timeoutSeconds)))
        .serveRepair(!isServeRepairDisabled);
    if (repairServerPort != null) {
      node.serveRepairPort(repairServerPort);
    }
  }
}
