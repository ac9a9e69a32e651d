package org.vexor.node.log;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.logging.Level;

/// Log thresholds, written in the syntax of `RUST_LOG`, such as `warn,gossip=debug`.
///
/// @param base the threshold of components that have none of their own
/// @param components the thresholds by component name or by logger name without the prefix
///   `org.vexor.`, in lower case
public record LogLevels(Level base, Map<String, Level> components) {
  /// The first segments of all component names: the packages below `org.vexor`, the rows of `vexor
  /// status` and the other named logs.
  public static final List<String> COMPONENTS =
      List.of(
          """
          af_xdp aggregator base certificate cluster consensus finality formats forward gateway \
          gossip io_uring ip_tunnels leader_list leaders ledger limits linux localnet \
          lookup_tables masque masque_client masque_proxy nats netty node nodes output packet quic \
          repair report retransmit routes rpc rpc_subscriptions runtime sending serve serve_repair \
          solana source stakes startup streams threads token tpu tpu_client tunnel turbine tvu udp \
          votor"""
              .split(" ", -1));

  /// Parses a comma-separated list. Each item is either `LEVEL`, which sets the base level (info by
  /// default), or `COMPONENT=LEVEL`. Case is ignored, and `-` in a component name is read as `_`.
  ///
  /// @throws IllegalArgumentException if a level is unknown
  public static LogLevels parse(String text) {
    Level base = Level.INFO;
    var components = new HashMap<String, Level>();
    for (String item : text.toLowerCase(Locale.ROOT).split(",", -1)) {
      int equalsIndex = item.indexOf('=');
      Level level =
          switch (item.substring(equalsIndex + 1).strip()) {
            case "error" -> Level.SEVERE;
            case "warn", "warning" -> Level.WARNING;
            case "info" -> Level.INFO;
            case "debug" -> Level.FINE;
            default ->
                throw new IllegalArgumentException(
                    "'" + item + "': the level must be error, warn, info or debug");
          };
      if (equalsIndex < 0) {
        base = level;
      } else {
        String name = item.substring(0, equalsIndex).strip().replace('-', '_');
        components.put(name, level);
      }
    }
    return new LogLevels(base, Map.copyOf(components));
  }

  /// Returns the configured names that match no component, in alphabetical order.
  public List<String> unknownComponents() {
    return components.keySet().stream()
        .filter(name -> !COMPONENTS.contains(name.split("\\.", -1)[0]))
        .sorted()
        .toList();
  }

  /// Returns the threshold configured for `component` or for its nearest parent in the
  /// dot-separated hierarchy, or the base level if there is none.
  Level threshold(String component) {
    for (String name = component.toLowerCase(Locale.ROOT);
        !name.isEmpty();
        name = name.substring(0, Math.max(0, name.lastIndexOf('.')))) {
      Level level = components.get(name);
      if (level != null) {
        return level;
      }
    }
    return base;
  }

  /// Returns the name under which `level` appears in the log: error, warning, info or debug.
  static String name(Level level) {
    if (level.intValue() >= Level.WARNING.intValue()) {
      return level.intValue() >= Level.SEVERE.intValue() ? "error" : "warning";
    }
    return level.intValue() >= Level.INFO.intValue() ? "info" : "debug";
  }
}
