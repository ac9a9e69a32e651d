package org.vexor.packet.doctor;

import java.util.List;
import java.util.Optional;

/// Checks whether any firewall rules list a given UDP port. AF_XDP would bypass such rules.
final class FirewallFindings {
  private static final String TOPIC = "firewall";
  private static final String BYPASS_WARNING =
      "the rules apply to io_uring, udp and bursts that overflow a ring; otherwise AF_XDP bypasses the firewall";

  private FirewallFindings() {}

  /// Returns a finding about the rules that list `port`, which is a warning if there are any.
  ///
  /// @param rules the host's rules, or empty if they could not be read; the state is then
  ///   [State#UNKNOWN]
  static Finding of(int port, Optional<FirewallRules> rules) {
    if (rules.isEmpty()) {
      return Finding.of(
          TOPIC,
          State.UNKNOWN,
          "cannot read the firewall rules (requires CAP_NET_ADMIN, and nft or iptables-save)",
          BYPASS_WARNING);
    }
    List<String> matchingRules = rules.get().naming(port);
    if (matchingRules.isEmpty()) {
      return Finding.of(TOPIC, State.OK, "no rule lists UDP port " + port, BYPASS_WARNING);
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
            "let the rules accept the cluster's UDP; with af_xdp, restrict senders with --tvu-allow CIDR"));
  }
}
