package org.vexor.gateway.ip;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.vexor.gateway.host.CommandResult;
import org.vexor.gateway.host.Nft;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// Finds firewall chains, such as those of Docker, ufw and firewalld, that drop the forwarded
/// packets of IP tunnels. An accept rule in Vexor's own table cannot override them.
public final class ForwardFirewall {
  private static final Pattern TABLE = Pattern.compile("(?ms)^table (ip6?|inet) (\\S+) \\{(.*?)^}");
  private static final Pattern CHAIN = Pattern.compile("(?ms)^\\tchain (\\S+) \\{(.*?)^\\t}");
  private static final Pattern DROPS =
      Pattern.compile("(?m)policy drop|^\\s*(counter )?(drop|reject)");
  private static final Pattern LEGACY_DROPS =
      Pattern.compile("(?m)^-[PA] FORWARD (-j )?(DROP|REJECT)");

  private ForwardFirewall() {}

  /// One warning, with the fix, for each chain that drops by default and has no rule for the pool.
  public static List<String> warnings(List<Network> pool) {
    var warnings = new ArrayList<>(inNftables(Nft.listRules("ruleset").output(), pool));
    for (Network network : pool) {
      String family = family(network);
      // Unlike `iptables -S`, this loads no kernel module and creates no table.
      String rules =
          CommandResult.run("", List.of(family + "tables-legacy-save"))
              .output()
              .replace(":FORWARD ", "-P FORWARD ");
      if (LEGACY_DROPS.matcher(rules).find() && !mentions(rules, pool)) {
        warnings.add(
            warning(
                "FORWARD (" + family + "tables-legacy)",
                iptablesFix(family + "tables-legacy", rules)));
      }
    }
    return warnings;
  }

  static List<String> inNftables(String ruleset, List<Network> pool) {
    var warnings = new ArrayList<String>();
    for (MatchResult table : TABLE.matcher(ruleset).results().toList()) {
      String family = table.group(1);
      String rules = table.group(3);
      if (mentions(rules, pool)
          || (!family.equals("inet")
              && pool.stream().noneMatch(each -> family(each).equals(family)))) {
        continue;
      }
      for (MatchResult chain : CHAIN.matcher(rules).results().toList()) {
        if (chain.group(2).contains("hook forward") && DROPS.matcher(chain.group(2)).find()) {
          String name = family + " " + table.group(2) + " " + chain.group(1);
          warnings.add(warning(name, fix(family, name, rules)));
        }
      }
    }
    return warnings;
  }

  private static String family(Network network) {
    return HostNat.isIpv4(network) ? "ip" : "ip6";
  }

  private static boolean mentions(String rules, List<Network> pool) {
    return rules.contains(IpGateway.PREFIX)
        || pool.stream()
            .anyMatch(
                each ->
                    rules.contains(
                        " "
                            + NetUtil.toAddressString(Endpoint.address(each.high(), each.low()))
                            + "/"));
  }

  private static String fix(String family, String chain, String rules) {
    if (chain.contains(" firewalld ")) {
      return "firewall-cmd --zone=trusted --add-interface=vexor-ip+";
    }
    if (!family.equals("inet") && chain.endsWith(" filter FORWARD")) {
      return iptablesFix(family + "tables", rules);
    }
    return "nft 'insert rule %1$s iifname \"vexor-ip*\" accept; insert rule %1$s oifname \"vexor-ip*\" accept'"
        .formatted(chain);
  }

  private static String iptablesFix(String program, String rules) {
    if (rules.contains("ufw-") || rules.contains("ufw6-")) {
      return "ufw route allow in on vexor-ip+";
    }
    return "%1$s -I %2$s -i vexor-ip+ -j ACCEPT; %1$s -I %2$s -o vexor-ip+ -j ACCEPT"
        .formatted(program, rules.contains("DOCKER-USER") ? "DOCKER-USER" : "FORWARD");
  }

  private static String warning(String chain, String fix) {
    return "firewall chain "
        + chain
        + " drops forwarded packets, which blocks IP tunnels; to allow them: "
        + fix;
  }
}
