package org.vexor.node.cli.run;

import java.util.ArrayList;
import java.util.List;
import org.vexor.packet.Subnet;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Option;

/// The option that restricts which networks may send shreds to the TVU port.
final class TvuAllowOptions {
  @Option(
      names = "--tvu-allow",
      paramLabel = "CIDR",
      split = ",",
      description =
          "Allowlist of networks that may send shreds to the TVU port, such as 10.0.0.0/8."
              + " Unlike the host's firewall, it also applies to packets received with AF_XDP"
              + " (default: all)")
  private List<String> allowedNetworks = new ArrayList<>();

  /// Returns the allowed networks; empty if all are allowed.
  List<Subnet> allowlist() throws ConfigException {
    return ConfigException.parse(
        "--tvu-allow", () -> allowedNetworks.stream().map(Subnet::parse).toList());
  }
}
