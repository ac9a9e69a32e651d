package org.vexor.packet.doctor;

import java.util.List;
import java.util.Optional;

/// Checks whether any firewall rules list a given UDP port. AF_XDP bypasses such rules.
final class FirewallFindings {
  private static final String TOPIC = "firewall";

  private FirewallFindings() {}

  /// Returns a finding about the rules that list `port`, which is a warning if there are any.
  ///
  /// @param rules the host's rules, or empty if they could not be read; the state is then
  ///   [State#UNKNOWN]
  /// @param usesXdp whether AF_XDP would be selected
  static Finding of(int port, Optional<FirewallRules> rules, boolean usesXdp) {
    String effect =
        usesXdp
            ? "AF_XDP bypasses the firewall: XDP runs before netfilter"
            : "the rules apply to this port, because the backend uses sockets";
    if (rules.isEmpty()) {
      return Finding.of(
          TOPIC,
          State.UNKNOWN,
          "cannot read the firewall rules (requires CAP_NET_ADMIN, and nft or iptables-save)",
          effect);
    }
    List<String> matchingRules = rules.get().naming(port);
    if (matchingRules.isEmpty()) {
      return Finding.of(TOPIC, State.OK, "no rule lists UDP port " + port, effect);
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
        effect,
        Remedy.advice(
            usesXdp
                ? "restrict senders with --tvu-allow CIDR, or use sockets, where the rules apply: --backend io_uring"
                : "check that the rules accept UDP from the cluster's validators"));
  }
}
