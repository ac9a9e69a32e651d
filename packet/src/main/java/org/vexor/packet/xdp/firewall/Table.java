package org.vexor.packet.xdp.firewall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.packet.xdp.firewall.Rule.Action;
import org.vexor.packet.xdp.firewall.RuleMatcher.Match;

/// The chains of one table of nftables or iptables, and the paths that a datagram can take through
/// them.
final class Table {
  /// The kernel's limit on nested jumps in nftables (NFT_JUMP_STACK_SIZE), with room for gotos.
  private static final int MAX_DEPTH = 64;

  private record BaseChain(String hook, boolean drops) {}

  final String family;
  final String name;
  private final Map<String, List<Rule>> chains = new HashMap<>();
  private final Map<String, BaseChain> baseChains = new LinkedHashMap<>();

  Table(String family, String name) {
    this.family = family;
    this.name = name;
  }

  /// Returns the rules of a chain, and declares it if it is new.
  List<Rule> chain(String chain) {
    return chains.computeIfAbsent(chain, _ -> new ArrayList<>());
  }

  boolean hasChain(String chain) {
    return chains.containsKey(chain);
  }

  /// Attaches a chain to a netfilter hook, such as `input`.
  void attach(String chain, String hook, String policy) {
    baseChains.put(chain, new BaseChain(hook, !policy.equalsIgnoreCase("accept")));
  }

  /// Names a rule of a chain for a message.
  String describe(String chain, String rule) {
    String shown = rule.length() > 200 ? rule.substring(0, 200) + "..." : rule;
    return "'" + shown + "' in chain " + family + " " + name + " " + chain;
  }

  /// Returns whether any rule can exempt the datagram from connection tracking.
  boolean canUntrack(RuleMatcher datagram) {
    return chains.values().stream()
        .flatMap(List::stream)
        .anyMatch(rule -> rule.action() == Action.NOTRACK && datagram.match(rule) != Match.NEVER);
  }

  /// Returns the first rule or policy that can drop the datagram.
  Optional<String> droppingRule(RuleMatcher datagram) {
    var walk = new Walk(datagram);
    baseChains.forEach(
        (chain, base) -> {
          if (datagram.passes(family, base.hook()) && walk.canReturn(chain, 0) && base.drops()) {
            walk.drops.add(describe(chain, "policy drop"));
          }
        });
    return walk.drops.stream().findFirst();
  }

  /// Follows every path that a datagram can take, until one drops it.
  private final class Walk {
    private final RuleMatcher datagram;
    private final Map<String, Boolean> visited = new HashMap<>();
    private final List<String> drops = new ArrayList<>();

    Walk(RuleMatcher datagram) {
      this.datagram = datagram;
    }

    /// Returns whether the datagram can leave the chain without a verdict.
    boolean canReturn(String chain, int depth) {
      Boolean known = visited.get(chain);
      if (known != null) {
        return known;
      }
      boolean returns = false;
      boolean continues = true;
      for (Rule rule : chains.getOrDefault(chain, List.of())) {
        Match match = continues && drops.isEmpty() ? datagram.match(rule) : Match.NEVER;
        if (match != Match.NEVER) {
          continues = match == Match.MAYBE;
          switch (depth < MAX_DEPTH ? datagram.effect(rule.action()) : Action.DROP) {
            case CONTINUE, MARK, NOTRACK -> continues = true;
            case ACCEPT -> {}
            case RETURN -> returns = true;
            case JUMP -> continues |= canReturn(rule.target(), depth + 1);
            case GOTO -> returns |= canReturn(rule.target(), depth + 1);
            case DROP -> drops.add(rule.source());
          }
        }
      }
      visited.put(chain, returns || continues);
      return returns || continues;
    }
  }
}
