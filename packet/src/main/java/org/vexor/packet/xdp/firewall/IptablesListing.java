package org.vexor.packet.xdp.firewall;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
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

/// Parses the output of `iptables-save`.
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

  /// Returns the listed tables.
  ///
  /// @param family `ip` or `ip6`
  /// @throws IOException if a line is not understood
  static List<Table> parse(String family, String listing) throws IOException {
    List<Table> tables = new ArrayList<>();
    for (String line : listing.lines().toList()) {
      String[] words = line.split(" ", 3);
      boolean isInTable = words.length == 3 && !tables.isEmpty();
      if (line.startsWith("*")) {
        tables.add(new Table(family, line.substring(1)));
      } else if (line.startsWith(":") && isInTable) {
        addChain(tables.getLast(), words[0].substring(1), words[1]);
      } else if (line.startsWith("-A ") && isInTable) {
        tables.getLast().chain(words[1]).add(rule(tables.getLast(), words[1], words[2]));
      } else if (!line.matches("#.*|COMMIT|-A \\S+ ?|")) {
        throw new IOException("iptables lists a line that is not understood: " + line);
      }
    }
    return tables;
  }

  private static void addChain(Table table, String chain, String policy) {
    var _ = table.chain(chain);
    if (!policy.equals("-")) {
      table.attach(chain, chain.toLowerCase(Locale.ROOT), policy);
    }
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
        return new Rule(
            conditions, table.hasChain(target) ? jump : Action.ofTarget(target), target, source);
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
