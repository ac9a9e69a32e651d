package org.vexor.packet.xdp.firewall;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.vexor.packet.xdp.firewall.Rule.Action;
import org.vexor.packet.xdp.firewall.Rule.Condition;
import org.vexor.packet.xdp.firewall.Rule.Field;

/// Parses the output of `iptables-save` and `iptables -S`.
final class IptablesListing {
  private static final Pattern WORD = Pattern.compile("\"[^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+\"|\\S+");

  private static final Map<String, Field> OPTIONS =
      Map.ofEntries(
          Map.entry("-p", Field.PROTOCOL),
          Map.entry("-s", Field.SOURCE),
          Map.entry("-d", Field.DESTINATION),
          Map.entry("-i", Field.INPUT_INTERFACE),
          Map.entry("-o", Field.OUTPUT_INTERFACE),
          Map.entry("--sport", Field.SOURCE_PORT),
          Map.entry("--sports", Field.SOURCE_PORT),
          Map.entry("--dport", Field.DESTINATION_PORT),
          Map.entry("--dports", Field.DESTINATION_PORT),
          Map.entry("--state", Field.STATE),
          Map.entry("--ctstate", Field.STATE),
          Map.entry("--dst-type", Field.DESTINATION_TYPE),
          Map.entry("--pkt-type", Field.PACKET_TYPE));

  /// The match modules that test nothing but their options.
  private static final Set<String> MODULES =
      Set.of("udp", "multiport", "state", "conntrack", "addrtype", "pkttype", "comment");

  private IptablesListing() {}

  /// Returns the table that `iptables-save -t` has listed.
  ///
  /// @param family `ip` or `ip6`
  /// @throws IOException if a line is not understood
  static Table table(String family, String name, String listing) throws IOException {
    var table = new Table(family, name);
    for (String line : listing.lines().filter(each -> each.matches(":\\S+ .+")).toList()) {
      String[] words = line.substring(1).split(" ", 3);
      var _ = table.chain(words[0]);
      if (!words[1].equals("-")) {
        table.attach(words[0], words[0].toLowerCase(Locale.ROOT), words[1]);
      }
    }
    rules(table, listing).forEach((chain, rules) -> table.chain(chain).addAll(rules));
    return table;
  }

  /// Returns the listed rules by chain.
  ///
  /// @param table has the chains to which they can jump
  /// @throws IOException if a line is not understood
  static Map<String, List<Rule>> rules(Table table, String listing) throws IOException {
    Map<String, List<Rule>> rules = new HashMap<>();
    for (String line : listing.lines().toList()) {
      if (line.startsWith("-A ")) {
        String[] words = line.split(" ", 3);
        rules
            .computeIfAbsent(words[1], _ -> new ArrayList<>())
            .add(rule(table, words[1], words.length == 3 ? words[2] : ""));
      } else if (!line.matches("([#*:]|-[NP] ).*|COMMIT|")) {
        throw new IOException("iptables lists a line that is not understood: " + line);
      }
    }
    return rules;
  }

  private static Rule rule(Table table, String chain, String text) {
    Queue<String> words =
        new ArrayDeque<>(WORD.matcher(text).results().map(MatchResult::group).toList());
    List<Condition> conditions = new ArrayList<>();
    String source = table.describe(chain, text);
    while (!words.isEmpty()) {
      boolean isNegated = words.element().equals("!") && words.poll() != null;
      String option = next(words);
      Field field = OPTIONS.get(option);
      if (field != null) {
        conditions.add(new Condition(field, isNegated, List.of(next(words).split(",", -1))));
      } else if (option.equals("-j") || option.equals("-g")) {
        String target = next(words);
        Action jump = option.equals("-j") ? Action.JUMP : Action.GOTO;
        Action action = action(target, words);
        return new Rule(conditions, table.hasChain(target) ? jump : action, target, source);
      } else if (option.equals("-m")) {
        addModule(conditions, next(words), words);
      } else if (option.equals("--comment")) {
        words.poll();
      } else {
        conditions.add(Condition.UNKNOWN);
      }
    }
    return new Rule(conditions, Action.CONTINUE, "", source);
  }

  private static Action action(String target, Queue<String> options) {
    if (options.contains("--restore-mark")) {
      return Action.MARK;
    }
    return options.contains("--notrack") ? Action.NOTRACK : Action.ofTarget(target);
  }

  private static void addModule(List<Condition> conditions, String module, Queue<String> words) {
    if (module.equals("rt")) {
      conditions.add(Condition.ROUTING_HEADER);
    } else if (module.equals("rpfilter")) {
      words.removeAll(List.of("--loose", "--validmark", "--accept-local"));
      conditions.add(new Condition(Field.REVERSE_PATH, words.remove("--invert"), List.of("true")));
    } else if (!MODULES.contains(module)) {
      conditions.add(Condition.UNKNOWN);
    }
  }

  private static String next(Queue<String> words) {
    return Objects.requireNonNullElse(words.poll(), Condition.UNKNOWN_VALUE);
  }
}
