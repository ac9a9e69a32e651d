package org.vexor.packet.xdp.firewall;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.packet.Endpoint;
import org.vexor.packet.Subnet;

/// Evaluates the matches of an nftables or iptables rule for the first UDP datagram from any remote
/// host to `target`. A match that is not understood gives [Match#MAYBE].
///
/// @param input the name of the interface on which the datagram arrives
record RuleMatcher(String input, Endpoint target) {
  enum Match {
    NEVER,
    MAYBE,
    ALWAYS
  }

  /// A selector, an operator and a value or a set. The parts of a concatenation are no terms.
  private static final Pattern TERM =
      Pattern.compile(
          "(?<!\\S)(?<!\\. |\\{ |original |reply )(?<not>! )?(?<selector>"
              + "meta (?:l4proto|nfproto|pkttype)|ip protocol|ip6 nexthdr|ip6? [sd]addr|iif(?:name)?"
              + "|(?:udp|th) dport|ct state|fib daddr(?: \\. iif)? type|-[pids]|--(?:dports?|(?:ct)?state|dst-type))"
              + " (?<operator>!= |[<>]=? )?(?<value>\\{[^}]*}|[^\\s.&!=]\\S*)(?= |$)(?! [./|&] )");

  /// Matches of other protocols, of IPv6 routing headers, and of forged source addresses.
  private static final Pattern OTHER_TRAFFIC =
      Pattern.compile(
          "(?<!\\S)(?<!\\. |\\{ )(?:(?:tcp|icmp|icmpv6|igmp|sctp|dccp|esp|ah) [a-z]|rt type|-m rt "
              + "|fib saddr [a-z. ]*oif (?:missing|0)|-m rpfilter .*--invert)");

  private static final Pattern NO_CONDITION =
      Pattern.compile(
          "\\b(?:counter(?: packets \\d+ bytes \\d+| name \\S+)?|log(?: (?:level|flags|group) \\S+)*)"
              + "|-m (?:udp|multiport|conntrack|state|addrtype|comment)\\b");

  /// Returns whether a table of this family sees the datagram.
  boolean hasFamily(String family) {
    return family.matches(target.isIpv4() ? "ip|inet|netdev" : "ip6|inet|netdev");
  }

  Match match(String matches) {
    boolean isCertain = true;
    Matcher term = TERM.matcher(matches);
    while (term.find()) {
      Match match = matchTerm(term);
      if (match == Match.NEVER) {
        return match;
      }
      isCertain &= match == Match.ALWAYS;
    }
    String rest = term.replaceAll("");
    if (OTHER_TRAFFIC.matcher(rest).find()) {
      return Match.NEVER;
    }
    return isCertain && NO_CONDITION.matcher(rest).replaceAll("").isBlank()
        ? Match.ALWAYS
        : Match.MAYBE;
  }

  private Match matchTerm(Matcher term) {
    String selector = term.group("selector");
    if (selector.startsWith("ip") && !hasFamily(selector.substring(0, selector.indexOf(' ')))) {
      return Match.NEVER;
    }
    String operator = term.group("operator") == null ? "" : term.group("operator").strip();
    boolean isNegated = term.group("not") != null || operator.equals("!=");
    Match result = isNegated ? Match.ALWAYS : Match.NEVER;
    for (String value : term.group("value").replaceAll("[{}\"]", "").split(",", -1)) {
      try {
        if (matchesValue(selector, operator, value.strip())) {
          return isNegated ? Match.NEVER : Match.ALWAYS;
        }
      } catch (IllegalArgumentException _) {
        result = Match.MAYBE;
      }
    }
    return result;
  }

  /// @throws IllegalArgumentException if the value is not understood, or matches only some senders
  private boolean matchesValue(String selector, String operator, String value) {
    return switch (selector) {
      case "udp dport", "th dport", "--dport", "--dports" -> matchesPort(operator, value);
      case "iif", "iifname", "-i" ->
          value.matches(".*[*+]")
              ? input.startsWith(value.substring(0, value.length() - 1))
              : input.equals(value);
      case "ip daddr", "ip6 daddr", "-d" ->
          Subnet.parse(value).contains(target.high(), target.low());
      case "ip saddr", "ip6 saddr", "-s" -> {
        if (!value.matches("127\\..*|::1(/128)?|.*/0")) {
          throw new IllegalArgumentException(value);
        }
        yield value.endsWith("/0");
      }
      case "meta nfproto" -> value.equals(target.isIpv4() ? "ipv4" : "ipv6");
      // The protocol, the conntrack state and the type of the destination.
      default -> value.matches("(?i)(udp|17|new|local|host|unicast)( .*)?");
    };
  }

  private boolean matchesPort(String operator, String value) {
    String[] range = value.split("[-:]", 2);
    int first = Integer.parseInt(range[0]);
    int port = target.port();
    return switch (operator) {
      case "<" -> port < first;
      case "<=" -> port <= first;
      case ">" -> port > first;
      case ">=" -> port >= first;
      default -> first <= port && port <= Integer.parseInt(range[range.length - 1]);
    };
  }
}
