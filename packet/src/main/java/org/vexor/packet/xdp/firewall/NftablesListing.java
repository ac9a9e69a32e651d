package org.vexor.packet.xdp.firewall;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.packet.xdp.firewall.Rule.Action;
import org.vexor.packet.xdp.firewall.Rule.Condition;

/// Parses the output of `nft --json list ruleset` (libnftables-json(5)), which declares the sets of
/// a table before its rules.
final class NftablesListing {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// Lists a chain with the options of the extensions of iptables, which `nft` omits.
  @FunctionalInterface
  interface Iptables {
    /// Returns one element for each rule of the chain, or none if it cannot be listed.
    List<Rule> rules(Table table, String chain);
  }

  /// A rule of the listing.
  ///
  /// @param parts one for each statement with an action, and for each element of a verdict map
  private record Listed(List<Rule> parts, boolean hasExtension) {}

  private record ListedTable(
      Table table, NftablesMatches matches, Map<String, List<Listed>> chains) {
    ListedTable(String family, String name) {
      this(new Table(family, name), new NftablesMatches(family), new HashMap<>());
    }
  }

  private final Map<String, ListedTable> tables = new LinkedHashMap<>();

  private NftablesListing() {}

  /// Returns the listed tables.
  ///
  /// @throws IOException if `listing` does not have the documented format
  static List<Table> tables(String listing, Iptables iptables) throws IOException {
    var ruleset = new NftablesListing();
    // One object at a time, since the tree of a large ruleset would take much of a small heap.
    try (JsonParser parser = JSON.createParser(listing)) {
      if (parser.nextToken() != JsonToken.START_OBJECT
          || !"nftables".equals(parser.nextFieldName())
          || parser.nextToken() != JsonToken.START_ARRAY) {
        throw new IOException("nft does not list its rules as JSON");
      }
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        JsonNode object = JSON.readTree(parser);
        object.properties().forEach(entry -> ruleset.add(entry.getKey(), entry.getValue()));
      }
    }
    for (ListedTable each : ruleset.tables.values()) {
      each.chains().forEach((chain, rules) -> fill(each.table(), chain, rules, iptables));
    }
    return ruleset.tables.values().stream().map(ListedTable::table).toList();
  }

  /// Takes only the rules with extensions from iptables, which has created them. It lists other
  /// rules incompletely, for example without their sets.
  private static void fill(Table table, String chain, List<Listed> rules, Iptables iptables) {
    List<Rule> detailed =
        rules.stream().anyMatch(Listed::hasExtension) ? iptables.rules(table, chain) : List.of();
    for (int i = 0; i < rules.size(); i++) {
      boolean isPaired = rules.get(i).hasExtension() && detailed.size() == rules.size();
      table.chain(chain).addAll(isPaired ? List.of(detailed.get(i)) : rules.get(i).parts());
    }
  }

  private void add(String kind, JsonNode object) {
    if (!object.has("table")) {
      return;
    }
    String family = object.path("family").asText();
    String tableName = object.path("table").asText();
    ListedTable listed =
        tables.computeIfAbsent(family + " " + tableName, _ -> new ListedTable(family, tableName));
    Table table = listed.table();
    String name = object.path("name").asText();
    switch (kind) {
      case "set", "map" -> listed.matches().declareSet(name, object.path("elem"));
      case "rule" ->
          listed
              .chains()
              .computeIfAbsent(object.path("chain").asText(), _ -> new ArrayList<>())
              .add(parseRule(table, listed.matches(), object));
      case "chain" -> {
        var _ = table.chain(name);
        if (object.has("hook")) {
          // Not every version lists the devices of a chain, so it counts for all of them.
          table.attach(name, object.path("hook").asText(), object.path("policy").asText("accept"));
        }
      }
      default -> {}
    }
  }

  private static Listed parseRule(Table table, NftablesMatches parser, JsonNode rule) {
    String chain = rule.path("chain").asText();
    String source = table.describe(chain, NftablesText.of(rule.path("expr")));
    List<Rule> rules = new ArrayList<>();
    List<Condition> conditions = new ArrayList<>();
    for (JsonNode statement : rule.path("expr")) {
      JsonNode body = statement.path(keyword(statement));
      switch (keyword(statement)) {
        case "match" ->
            conditions.addAll(
                parser.conditions(body.path("left"), body.path("op").asText(), body.path("right")));
        case "limit", "quota", "meter", "ct count" -> conditions.add(Condition.UNKNOWN);
        case "set" -> {
          parser.declareDynamic(body.path("set").asText());
          conditions.add(Condition.UNKNOWN);
        }
        case "vmap" -> {
          for (JsonNode element : parser.elements(body.path("data"))) {
            List<Condition> selected = new ArrayList<>(conditions);
            selected.addAll(parser.conditions(body.path("key"), "==", element.path(0)));
            rules.add(rule(selected, element.path(1), source));
          }
        }
        default -> {
          if (body.path("type").asText().equals("match")) {
            conditions.add(Condition.UNKNOWN);
          } else {
            rules.add(rule(conditions, statement, source));
          }
        }
      }
    }
    return new Listed(rules, rule.path("expr").valueStream().anyMatch(each -> each.has("xt")));
  }

  private static Rule rule(List<Condition> conditions, JsonNode statement, String source) {
    JsonNode body = statement.path(keyword(statement));
    Action action =
        switch (keyword(statement)) {
          case "continue", "counter", "log", "last" -> Action.CONTINUE;
          case "notrack" -> Action.NOTRACK;
          case "accept", "masquerade" -> Action.ACCEPT;
          case "return" -> Action.RETURN;
          case "jump" -> Action.JUMP;
          case "goto" -> Action.GOTO;
          case "xt" -> Action.ofTarget(body.path("name").asText());
          case "mangle" -> assignment(NftablesText.of(body.path("key")));
          default -> Action.DROP;
        };
    return new Rule(List.copyOf(conditions), action, body.path("target").asText(), source);
  }

  /// Returns the action of a statement that sets `key`.
  private static Action assignment(String key) {
    if (key.equals("meta mark")) {
      return Action.MARK;
    }
    return key.matches("ct .*|meta (priority|nftrace)|ip6? dscp") ? Action.CONTINUE : Action.DROP;
  }

  /// Returns the type of a statement, or an empty string if `nft` lists it as text.
  private static String keyword(JsonNode statement) {
    return statement.fieldNames().hasNext() ? statement.fieldNames().next() : "";
  }
}
