package org.vexor.gateway.ip;

import java.util.Locale;
import org.vexor.gateway.config.Choice;

/// How the proxy forwards tunneled packets that are not for another client.
public enum IpEgress {
  /// The kernel forwards them, as the operator has configured it.
  KERNEL,

  /// The proxy enables forwarding and masquerading while it runs.
  NAT,

  /// They are dropped.
  NONE;

  /// Parses the keyword of `--ip-egress`.
  ///
  /// @throws IllegalArgumentException if it is unknown
  public static IpEgress parse(String word) {
    return Choice.of("ip_egress", word, values(), IpEgress::word);
  }

  private String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
