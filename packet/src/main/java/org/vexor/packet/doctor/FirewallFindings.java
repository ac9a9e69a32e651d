package org.vexor.packet.doctor;

import java.util.List;
import java.util.Optional;

/// Checks whether any firewall rules match a UDP port. AF_XDP would bypass such rules.
final class FirewallFindings {
  private static final String TOPIC = "firewall";
  private static final String BYPASS_WARNING =
      "AF_XDP bypasses the firewall: XDP runs before netfilter";

  private FirewallFindings() {}

  /// Returns a warning if a rule matches `port`. An empty `rules` means that the rules could not be
  /// read, which makes the result unknown.
  static Finding of(int port, Optional<FirewallRules> rules) {
    if (rules.isEmpty()) {
      return Finding.of(
          TOPIC, State.UNKNOWN, "this user cannot read the firewall rules", BYPASS_WARNING);
    }
    List<String> matchingRules = rules.get().naming(port);
    if (matchingRules.isEmpty()) {
      return Finding.of(TOPIC, State.OK, "no rule matches UDP port " + port, BYPASS_WARNING);
    }
    return Finding.of(
        TOPIC,
        State.WARN,
        "%d %s UDP port %d: %s"
            .formatted(
                matchingRules.size(),
                matchingRules.size() == 1 ? "rule matches" : "rules match",
                port,
                matchingRules.getFirst()),
        BYPASS_WARNING,
        Remedy.advice(
            "restrict senders with --tvu-allow CIDR, or use sockets, where the rules apply: --backend"
                + " io_uring"));
  }
}
