package org.vexor.node.cli;

import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.Subnet;
import org.vexor.runtime.NodeConfig;
import picocli.CommandLine.Option;

/// Who may send to the port of a receiver.
final class SenderOptions {
  @Option(
      names = "--tvu-allow",
      paramLabel = "CIDR",
      split = ",",
      description =
          "take shreds from these senders only, as 10.0.0.0/8 or 192.0.2.7; drops others' on every"
              + " backend, also on AF_XDP, which the host's firewall does not see (default:"
              + " everybody's)")
  private List<String> allowed = new ArrayList<>();

  void configure(NodeConfig.Builder node) throws UserException {
    try {
      node.tvuSenders(allowed.stream().map(Subnet::parse).toList());
    } catch (IllegalArgumentException e) {
      throw new UserException("--tvu-allow: " + e.getMessage(), e);
    }
  }
}
