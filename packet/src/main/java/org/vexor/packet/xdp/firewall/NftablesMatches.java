package org.vexor.packet.xdp.firewall;

import static org.vexor.packet.xdp.firewall.Rule.Condition.UNKNOWN_VALUE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.vexor.packet.xdp.firewall.Rule.Condition;
import org.vexor.packet.xdp.firewall.Rule.Field;

/// Converts the match expressions of one nftables table to conditions.
final class NftablesMatches {
  /// @param values shared by all conditions that name the set
  private record NamedSet(JsonNode elements, List<String> values) {}

  private final Map<String, NamedSet> sets = new HashMap<>();

  /// Whether the table's interfaces are those that have IP addresses, and not their members.
  private final boolean seesIpInterfaces;

  NftablesMatches(String family) {
    seesIpInterfaces = family.matches("ip6?|inet");
  }

  void declareSet(String name, JsonNode elements) {
    sets.put("@" + name, new NamedSet(elements, new ArrayList<>(values(elements))));
  }

  /// Records that packets add elements to a set, so that it can have any. That applies to earlier
  /// rules too.
  void declareDynamic(String reference) {
    NamedSet set = sets.get(reference);
    if (set != null) {
      set.values().add(UNKNOWN_VALUE);
    }
  }

  /// Returns the elements of a named or anonymous map. An undeclared map has an unknown element.
  Iterable<JsonNode> elements(JsonNode map) {
    NamedSet named = sets.get(map.asText());
    if (named != null) {
      return named.elements();
    }
    return map.has("set") ? map.path("set") : List.of(MissingNode.getInstance());
  }

  /// Returns the conditions of a comparison, including the protocols that its headers imply.
  List<Condition> conditions(JsonNode left, String operator, JsonNode right) {
    List<Condition> conditions = new ArrayList<>();
    for (JsonNode payload : left.findValues("payload")) {
      String protocol = payload.path("protocol").asText();
      if (protocol.matches("ip6?")) {
        conditions.add(Condition.is(Field.FAMILY, protocol));
      } else if (protocol.matches("tcp|udp|udplite|icmp|icmpv6|igmp|sctp|dccp|esp|ah|comp")) {
        conditions.add(Condition.is(Field.PROTOCOL, protocol));
      }
    }
    if (left.has("tcp option")) {
      conditions.add(Condition.is(Field.PROTOCOL, "tcp"));
    } else if (NftablesText.of(left).equals("exthdr rt type")) {
      conditions.add(Condition.ROUTING_HEADER);
    }
    Field field = field(NftablesText.of(left));
    conditions.add(
        switch (operator) {
          case "==", "in" -> new Condition(field, false, operand(field, right));
          case "!=", "!" -> new Condition(field, true, operand(field, right));
          case "<", ">=" -> portsUpTo(field, right, -1, operator.equals(">="));
          case "<=", ">" -> portsUpTo(field, right, 0, operator.equals(">"));
          default -> Condition.UNKNOWN;
        });
    return conditions;
  }

  private Field field(String key) {
    return switch (key) {
      case "meta nfproto", "meta protocol" -> Field.FAMILY;
      case "meta l4proto", "ip protocol", "ip6 nexthdr" -> Field.PROTOCOL;
      case "ip saddr", "ip6 saddr" -> Field.SOURCE;
      case "ip daddr", "ip6 daddr" -> Field.DESTINATION;
      case "udp sport", "th sport" -> Field.SOURCE_PORT;
      case "udp dport", "th dport" -> Field.DESTINATION_PORT;
      case "meta iif", "meta iifname" -> seesIpInterfaces ? Field.INPUT_INTERFACE : Field.UNKNOWN;
      case "meta oif", "meta oifname" -> seesIpInterfaces ? Field.OUTPUT_INTERFACE : Field.UNKNOWN;
      case "ct state" -> Field.STATE;
      case "fib type daddr", "fib type daddr iif" -> Field.DESTINATION_TYPE;
      case "meta pkttype" -> Field.PACKET_TYPE;
      default -> key.matches("fib (oif|check) saddr.*") ? Field.REVERSE_PATH : Field.UNKNOWN;
    };
  }

  private static Condition portsUpTo(Field field, JsonNode limit, int offset, boolean isNegated) {
    boolean isPort = field == Field.SOURCE_PORT || field == Field.DESTINATION_PORT;
    return isPort && limit.isInt()
        ? new Condition(field, isNegated, List.of("0:" + (limit.asInt() + offset)))
        : Condition.UNKNOWN;
  }

  private List<String> operand(Field field, JsonNode right) {
    if (field == Field.REVERSE_PATH) {
      return List.of(
          right.asText().matches("true|false|0") ? "" + right.asBoolean() : UNKNOWN_VALUE);
    }
    NamedSet named = sets.get(right.asText());
    return named != null ? named.values() : values(right);
  }

  private static List<String> values(JsonNode node) {
    if (node.isArray() || node.isMissingNode()) {
      return node.valueStream().flatMap(each -> values(each).stream()).toList();
    }
    if (node.has("set") || node.has("elem")) {
      return values(node.has("set") ? node.path("set") : node.path("elem").path("val"));
    }
    return List.of(value(node));
  }

  private static String value(JsonNode node) {
    if (node.has("prefix")) {
      return node.at("/prefix/addr").asText() + "/" + node.at("/prefix/len").asText();
    }
    if (node.at("/range/0").isInt()) {
      return node.at("/range/0").asText() + ":" + node.at("/range/1").asText();
    }
    // A reference to an undeclared set, or the catch-all element.
    boolean isOpaque = node.asText().startsWith("@") || node.asText().equals("*");
    return node.isValueNode() && !isOpaque ? node.asText() : UNKNOWN_VALUE;
  }
}
