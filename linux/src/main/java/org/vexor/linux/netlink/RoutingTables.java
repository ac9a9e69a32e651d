package org.vexor.linux.netlink;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.vexor.linux.socket.SocketAddress;

/// Evaluates policy rules and their routing tables in the kernel's order, for both address
/// families.
final class RoutingTables {
  private static final Route UNREACHABLE = Route.ofKind(RouteKind.UNREACHABLE);
  private static final Route LOCAL = Route.ofKind(RouteKind.LOCAL);
  private static final Route MULTICAST = Route.ofKind(RouteKind.MULTICAST);
  private static final Route BROADCAST = Route.ofKind(RouteKind.BROADCAST);
  private static final Route POLICY = Route.ofKind(RouteKind.POLICY);
  private static final Route THROW = Route.ofKind(RouteKind.THROW);

  /// A rule that can match our packets, with its table.
  private record Step(Rule rule, RouteTable table) {}

  private final Step[] steps4;
  private final Step[] steps6;

  RoutingTables(List<Rule> rules, List<RouteEntry> entries) {
    steps4 = steps(rules, entries, true);
    steps6 = steps(rules, entries, false);
  }

  private static Step[] steps(List<Rule> rules, List<RouteEntry> entries, boolean ipv4) {
    var byTable =
        entries.stream()
            .filter(entry -> entry.ipv4() == ipv4)
            .collect(Collectors.groupingBy(RouteEntry::table));
    Map<Integer, RouteTable> tables = new HashMap<>();
    List<Step> steps = new ArrayList<>();
    for (Rule rule : rules) {
      List<RouteEntry> tableEntries = byTable.getOrDefault(rule.table(), List.of());
      boolean empty = rule.effect() == Rule.Effect.ALWAYS && tableEntries.isEmpty();
      if (rule.ipv4() == ipv4 && rule.effect() != Rule.Effect.NEVER && !empty) {
        steps.add(
            new Step(
                rule, tables.computeIfAbsent(rule.table(), _ -> new RouteTable(tableEntries))));
      }
    }
    return steps.toArray(Step[]::new);
  }

  boolean hasPolicy(boolean ipv4) {
    return Arrays.stream(ipv4 ? steps4 : steps6)
        .anyMatch(step -> step.rule.effect() == Rule.Effect.DEPENDS);
  }

  /// @param sourceLow with `sourceHigh`, the source address, or 0 if it is not chosen yet
  Route route(long high, long low, long sourceHigh, long sourceLow) {
    if (SocketAddress.isIpv4(high, low)) {
      int address = (int) low;
      if (address >>> 28 == 0xE) {
        return MULTICAST;
      }
      if (address == 0 || address == -1) {
        return address == 0 ? LOCAL : BROADCAST;
      }
      return lookup(steps4, high, low, 0, SocketAddress.MAPPED_PREFIX | sourceLow);
    }
    if (high >>> 56 == 0xFF) {
      return MULTICAST;
    }
    if ((high | low) == 0) {
      return LOCAL;
    }
    return lookup(steps6, high, low, sourceHigh, sourceLow);
  }

  private static Route lookup(Step[] steps, long high, long low, long sourceHigh, long sourceLow) {
    for (Step step : steps) {
      if (step.rule.matches(high, low, sourceHigh, sourceLow)) {
        Route route =
            step.rule.effect() == Rule.Effect.DEPENDS
                ? POLICY
                : step.table.lookup(high, low, THROW);
        if (route.kind() != RouteKind.THROW) {
          return route;
        }
      }
    }
    return UNREACHABLE;
  }
}
