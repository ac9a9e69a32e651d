package org.vexor.gateway.ip;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.vexor.gateway.host.HostState;
import org.vexor.gateway.host.NftTable;

/// Keeps replies to inbound traffic out of an IP tunnel where policy rules cannot identify them by
/// their source address. Not thread-safe.
final class InboundReplies implements HostState.Setting {
  private final HostState host;
  private final String suffix;
  private final int tunnelIndex;
  private final Consumer<String> warnings;

  private boolean coversUdp;
  private boolean coversForwarding;

  /// @param suffix ends the names of the tunnel's tables
  InboundReplies(HostState host, String suffix, int tunnelIndex, Consumer<String> warnings) {
    this.host = host;
    this.suffix = suffix;
    this.tunnelIndex = tunnelIndex;
    this.warnings = warnings;
  }

  /// Installs the rules that the host needs now. Each table is attempted once.
  @Override
  public boolean restore() {
    if (!coversUdp) {
      coversUdp = true;
      open("udp", udpRules(), "UDP servers on a wildcard address are reachable only from the LAN");
    }
    if (!coversForwarding && HostForwarding.isRouter()) {
      coversForwarding = true;
      open(
          "tunnel",
          publishedPortRules(),
          "published container ports are reachable only from the LAN");
    }
    return false;
  }

  /// A socket on a wildcard address takes its source address from the route, which is the tunnel's,
  /// so connection tracking sees its reply as a new flow. The rules remember each inbound flow and
  /// its local address, and the reply is rewritten before connection tracking and routed again.
  private List<String> udpRules() {
    var rules = new ArrayList<String>();
    // After the host's firewall has accepted the datagram.
    rules.add("add chain %s inbound { type filter hook input priority 200; }");
    rules.add("add rule %s inbound meta l4proto != udp return");
    rules.add("add rule %s inbound iif lo return");
    rules.add("add rule %s inbound ct direction reply return");
    // This tunnel or another one; 65534 is ARPHRD_NONE, which excludes TAP devices.
    rules.add("add rule %s inbound meta iifkind \"tun\" meta iiftype 65534 return");
    rules.add("add chain %s replies { type route hook output priority raw; }");
    // Not one map from flow to address: nft 1.0.6 corrupts the update of a key over 16 bytes.
    String limits = "size 65535; flags dynamic, timeout; timeout 2m;";
    List<String> perFamily =
        List.of(
            "add set %s IP_flows { type ADDR . inet_service . inet_service; " + limits + " }",
            "add map %s IP_local { type ADDR : ADDR; " + limits + " }",
            "add rule %s inbound meta pkttype host update @IP_flows { IP saddr . udp sport . udp dport }",
            "add rule %s inbound meta pkttype host update @IP_local { IP saddr : IP daddr }",
            "add rule %s replies oif "
                + tunnelIndex
                + " IP daddr . udp dport . udp sport @IP_flows IP saddr set IP daddr map @IP_local meta mark set "
                + BypassResolver.MARK);
    perFamily.forEach(rule -> rules.add(rule.replace("IP", "ip").replace("ADDR", "ipv4_addr")));
    perFamily.forEach(rule -> rules.add(rule.replace("IP", "ip6").replace("ADDR", "ipv6_addr")));
    return rules;
  }

  /// Replies from a container's published port have the container's source address when they are
  /// routed, so only connection tracking can identify them.
  private List<String> publishedPortRules() {
    return List.of(
        "add chain %s replies { type filter hook prerouting priority mangle; }",
        "add rule %s replies iif "
            + tunnelIndex
            + " ct direction original ct mark 0 ct mark set "
            + (BypassResolver.MARK + 1),
        "add rule %s replies iif != "
            + tunnelIndex
            + " ct direction reply ct status dnat ct mark 0 meta mark 0 meta mark set "
            + BypassResolver.MARK);
  }

  private void open(String kind, List<String> rules, String consequence) {
    String name = "inet vexor_" + kind + "_" + suffix;
    try {
      if (NftTable.open(host, name, rules) instanceof NftTable.Attempt.Refused(String reason)) {
        warnings.accept(consequence + ": " + reason);
      }
    } catch (IllegalStateException e) {
      warnings.accept(consequence + ": " + e.getMessage());
    }
  }
}
