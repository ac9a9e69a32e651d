package org.vexor.packet.doctor;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.packet.xdp.internal.Firewall;

/// The output of `nft list ruleset`.
///
/// @deprecated use [Doctor#examine], which evaluates the rules
@Deprecated(since = "0.8.0")
@API(status = API.Status.INTERNAL)
public record FirewallRules(String text) {
  /// Returns empty if `nft` is missing or fails.
  public static Optional<FirewallRules> read() {
    try {
      return Optional.of(new FirewallRules(Firewall.output("nft", "list", "ruleset")));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /// Returns the rules that list this UDP destination port by number.
  public List<String> naming(int port) {
    String pattern = ".*udp .*dports? .*\\b" + port + "\\b.*";
    return text.lines().map(String::strip).filter(line -> line.matches(pattern)).toList();
  }

  /// Returns the rules of [#naming] that drop or reject datagrams.
  public List<String> refusing(int port) {
    return naming(port).stream().filter(line -> line.matches("(?i).* (drop|reject).*")).toList();
  }
}
