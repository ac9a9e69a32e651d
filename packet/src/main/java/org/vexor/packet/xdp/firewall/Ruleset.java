package org.vexor.packet.xdp.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.vexor.packet.xdp.firewall.RuleMatcher.Match;

/// The chains of nftables and iptables, parsed from their listings, and the paths that an incoming
/// datagram can take through them.
public final class Ruleset {
  private static final Pattern BASE_CHAIN =
      Pattern.compile("type filter hook (?:ingress|prerouting|input) (.*)policy (\\w+);.*");
  private static final Pattern ELEMENTS = Pattern.compile("elements = (\\{.*})");
  private static final Pattern SET_NAME = Pattern.compile("@[\\w./-]+");
  private static final Pattern VERDICT_MAP = Pattern.compile("(.*) vmap \\{ (.*) }");
  private static final Pattern COMMENT =
      Pattern.compile("(?<!-m) (?:--)?(?:comment|prefix) (?:\"(?:[^\"\\\\]|\\\\.)*+\"|\\S+)");
  private static final Pattern VERDICT =
      Pattern.compile(
          "(?:^| )(?:-j |xt target \"?)?(accept|drop|reject|queue|return|jump|goto|-j|-g"
              + "|ACCEPT|DROP|REJECT|NFQUEUE|RETURN)\"?(?: (\\S+)|$)");

  /// @param source the rule as it is listed, and its chain
  private record Rule(String matches, String verdict, String target, String source) {}

  /// A chain's name is prefixed with the family and the name of its table.
  private final Map<String, List<Rule>> chains = new HashMap<>();

  /// For each chain that is attached to a hook for incoming packets, its policy as a rule.
  private final Map<String, Rule> policies = new LinkedHashMap<>();

  /// Adds the output of `nft list ruleset`, which declares a table's sets before its chains.
  void addNftables(String listing) {
    Map<String, String> sets = new HashMap<>();
    String table = "";
    String name = "";
    boolean isChain = false;
    for (String indented : listing.replaceAll(",\n\\s*", ", ").lines().toList()) {
      String line = indented.strip();
      String[] words = line.split(" ", -1);
      Matcher base = BASE_CHAIN.matcher(line);
      Matcher elements = ELEMENTS.matcher(line);
      if (line.endsWith(" {") && words[0].equals("table")) {
        table = words[1] + " " + words[2] + " ";
      } else if (line.endsWith(" {")) {
        name = words[1];
        isChain = words[0].equals("chain");
        if (!isChain) {
          sets.put("@" + name, "{ }");
        }
      } else if (base.matches()) {
        String device = base.group(1).replaceAll("priority.*", "");
        addPolicy(table + name, device.replaceFirst("devices?( =)?", "iifname"), base.group(2));
      } else if (isChain) {
        addRule(table, name, line, sets);
      } else if (elements.matches()) {
        sets.put("@" + name, elements.group(1));
      }
    }
  }

  /// Adds the output of `iptables-save` for one table.
  void addIptables(String family, String name, String listing) {
    String table = family + " legacy " + name + " ";
    for (String line : listing.lines().toList()) {
      String[] words = line.split(" ", 3);
      if (line.startsWith("-A ") && words.length == 3) {
        addRule(table, words[1], words[2], Map.of());
      } else if (line.startsWith(":INPUT ") || line.startsWith(":PREROUTING ")) {
        addPolicy(table + words[0].substring(1), "", words[1]);
      }
    }
  }

  private void addPolicy(String chain, String devices, String verdict) {
    String source = "'policy %s' in chain %s".formatted(verdict, chain);
    policies.put(chain, new Rule(devices, verdict, chain, source));
  }

  /// Adds a rule if it has a verdict. A verdict map becomes one rule for each of its elements.
  private void addRule(String table, String chain, String text, Map<String, String> sets) {
    String expanded =
        SET_NAME
            .matcher(text)
            .replaceAll(set -> Matcher.quoteReplacement(sets.getOrDefault(set.group(), "?")));
    String rule = COMMENT.matcher(expanded).replaceAll("");
    Matcher map = VERDICT_MAP.matcher(rule);
    for (String element : map.matches() ? map.group(2).split(", ", -1) : new String[] {rule}) {
      String each = map.matches() ? map.group(1) + " " + element.replace(" : ", " ") : element;
      Matcher verdict = VERDICT.matcher(each);
      if (verdict.find()) {
        chains
            .computeIfAbsent(table + chain, _ -> new ArrayList<>())
            .add(
                new Rule(
                    each.substring(0, verdict.start()),
                    verdict.group(1),
                    table + verdict.group(2),
                    "'%s' in chain %s%s".formatted(text, table, chain)));
      }
    }
  }

  /// Returns the first rule or policy that can drop the datagram.
  Optional<String> droppingRule(RuleMatcher datagram) {
    List<Rule> drops = new ArrayList<>();
    Map<String, Boolean> visited = new HashMap<>();
    policies.forEach(
        (chain, policy) -> {
          if (datagram.hasFamily(chain.substring(0, chain.indexOf(' ')))
              && datagram.match(policy.matches()) != Match.NEVER
              && canReturn(chain, datagram, visited, drops)
              && policy.verdict().equalsIgnoreCase("drop")) {
            drops.add(policy);
          }
        });
    return drops.stream().findFirst().map(Rule::source);
  }

  /// Follows every path through a chain, and adds the dropping rules on them to `drops`.
  ///
  /// @return whether the datagram can leave the chain without a verdict
  private boolean canReturn(
      String chain, RuleMatcher datagram, Map<String, Boolean> visited, List<Rule> drops) {
    Boolean known = visited.get(chain);
    if (known != null) {
      return known;
    }
    boolean returns = false;
    boolean continues = true;
    for (Rule rule : chains.getOrDefault(chain, List.of())) {
      Match match = continues ? datagram.match(rule.matches()) : Match.NEVER;
      if (match != Match.NEVER) {
        continues = match == Match.MAYBE;
        switch (rule.verdict()) {
          case "accept", "ACCEPT" -> {}
          case "return", "RETURN" -> returns = true;
          case "jump", "-j" -> continues |= canReturn(rule.target(), datagram, visited, drops);
          case "goto", "-g" -> returns |= canReturn(rule.target(), datagram, visited, drops);
          default -> drops.add(rule);
        }
      }
    }
    visited.put(chain, returns || continues);
    return returns || continues;
  }
}
