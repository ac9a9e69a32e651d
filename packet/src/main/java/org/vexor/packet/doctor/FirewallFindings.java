package org.vexor.packet.doctor;

import java.util.List;
import java.util.Optional;

/// Checks for firewall rules on a port, which AF_XDP would bypass.
final class FirewallFindings {
  private static final String TOPIC = "firewall";
  private static final String PAST = "AF_XDP bypasses the firewall: XDP runs before netfilter";

  private FirewallFindings() {}

  static Finding of(int port, Optional<FirewallRules> rules) {
    if (rules.isEmpty()) {
      return Finding.of(TOPIC, State.UNKNOWN, "this user cannot read the firewall rules", PAST);
    }
    List<String> naming = rules.get().naming(port);
    if (naming.isEmpty()) {
      return Finding.of(TOPIC, State.OK, "no rule matches UDP port " + port, PAST);
    }
    return Finding.of(
        TOPIC,
        State.WARN,
        "%d %s UDP port %d: %s"
            .formatted(
                naming.size(),
                naming.size() == 1 ? "rule matches" : "rules match",
                port,
                naming.getFirst()),
        PAST,
        Remedy.advice(
            "restrict senders with --tvu-allow CIDR, or use sockets, where the rules apply: --backend"
                + " io_uring"));
  }
}
