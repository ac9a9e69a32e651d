package org.vexor.packet.xdp.firewall;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.vexor.packet.xdp.firewall.Rule.Action;
import org.vexor.packet.xdp.firewall.Rule.Condition;

/// Parses the output of `nft --json list ruleset` (libnftables-json(5)), which declares the sets of
/// a table before its rules.
final class NftablesListing {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Map<String, Table> tables = new LinkedHashMap<>();
  private final Map<Table, NftablesMatches> matches = new HashMap<>();
  private final Set<Table> withExtensions = new HashSet<>();

  /// @throws IOException if `listing` does not have the documented format
  NftablesListing(String listing) throws IOException {
    // One object at a time, since the tree of a large ruleset would take much of a small heap.
    try (JsonParser parser = JSON.createParser(listing)) {
      if (parser.nextToken() != JsonToken.START_OBJECT
          || !"nftables".equals(parser.nextFieldName())
          || parser.nextToken() != JsonToken.START_ARRAY) {
        throw new IOException("nft does not list its rules as JSON");
      }
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        JsonNode object = JSON.readTree(parser);
        object.properties().forEach(entry -> add(entry.getKey(), entry.getValue()));
      }
    }
  }

  List<Table> tables() {
    return List.copyOf(tables.values());
  }

  /// Returns whether a table uses extensions of iptables, whose options `nft` does not list.
  boolean hasExtensions(Table table) {
    return withExtensions.contains(table);
  }

  private void add(String kind, JsonNode object) {
    if (!object.has("table")) {
      return;
    }
    String family = object.path("family").asText();
    String tableName = object.path("table").asText();
    Table table =
        tables.computeIfAbsent(family + " " + tableName, _ -> new Table(family, tableName));
    NftablesMatches parser = matches.computeIfAbsent(table, _ -> new NftablesMatches(family));
    String name = object.path("name").asText();
    switch (kind) {
      case "set", "map" -> parser.declareSet(name, object.path("elem"));
      case "rule" -> addRule(table, parser, object);
      case "chain" -> {
        if (object.has("hook")) {
          // Not every version lists the devices of a chain, so it counts for all of them.
          table.attach(name, object.path("hook").asText(), object.path("policy").asText("accept"));
        }
      }
      default -> {}
    }
  }

  /// Adds one rule for each statement with an action, and for each element of a verdict map.
  private void addRule(Table table, NftablesMatches parser, JsonNode rule) {
    String chain = rule.path("chain").asText();
    String source = table.describe(chain, NftablesText.of(rule.path("expr")));
    List<Rule> rules = table.chain(chain);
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
          if (statement.has("xt")) {
            withExtensions.add(table);
          }
          if (body.path("type").asText().equals("match")) {
            conditions.add(Condition.UNKNOWN);
          } else {
            rules.add(rule(conditions, statement, source));
          }
        }
      }
    }
  }

  private static Rule rule(List<Condition> conditions, JsonNode statement, String source) {
    JsonNode body = statement.path(keyword(statement));
    Action action =
        switch (keyword(statement)) {
          case "continue", "counter", "log", "notrack", "last" -> Action.CONTINUE;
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
