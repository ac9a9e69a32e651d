package org.vexor.node.cli.run;

import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The options for retransmitting shreds in turbine, the tree through which a cluster distributes
/// them.
final class RetransmitOptions {
  private static final long BYTES_PER_MBIT = 1_000_000 / Byte.SIZE;

  @Option(
      names = "--retransmit",
      description =
          "Retransmit shreds to this node's children in the turbine tree. Traffic grows with the node's stake; on public clusters, an unstaked node sends nothing")
  private boolean retransmitEnabled;

  @Option(
      names = "--retransmit-limit",
      paramLabel = "MBIT",
      defaultValue = "500",
      description = "Retransmit rate limit in Mbit/s (default ${DEFAULT-VALUE})")
  private int limitMbitPerSecond;

  void configure(NodeConfig.Builder node) throws ConfigException {
    if (limitMbitPerSecond < 1) {
      throw new ConfigException(
          "--retransmit-limit " + limitMbitPerSecond + ": must be at least 1 Mbit/s");
    }
    if (retransmitEnabled) {
      node.retransmitBytesPerSecond(limitMbitPerSecond * BYTES_PER_MBIT);
    }
  }
}
