package org.vexor.node.log;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.logging.Level;

/// Log thresholds, written as in `RUST_LOG`: `warn,gossip=debug`.
///
/// @param components by logger name below `org.vexor`
public record LogLevels(Level base, Map<String, Level> components) {
  /// The current names of packages that earlier releases logged under another name.
  private static final Map<String, String> RENAMED =
      Map.of("node.run", "node.process", "serve.front", "serve.rpc.proxy");

  /// Parses a comma-separated list.
  ///
  /// @throws IllegalArgumentException if a level is unknown
  public static LogLevels parse(String text) {
    Level base = Level.INFO;
    var components = new HashMap<String, Level>();
    for (String item : text.toLowerCase(Locale.ROOT).split(",", -1)) {
      int equals = item.indexOf('=');
      Level level =
          switch (item.substring(equals + 1).strip()) {
            case "error" -> Level.SEVERE;
            case "warn", "warning" -> Level.WARNING;
            case "info" -> Level.INFO;
            case "debug" -> Level.FINE;
            default ->
                throw new IllegalArgumentException(
                    "'" + item + "': the level must be error, warn, info or debug");
          };
      if (equals < 0) {
        base = level;
      } else {
        String name = item.substring(0, equals).strip().replace('-', '_');
        components.put(RENAMED.getOrDefault(name, name), level);
      }
    }
    return new LogLevels(base, Map.copyOf(components));
  }

  /// The threshold of a component or logger: that of its longest configured prefix.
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

  static String name(Level level) {
    if (level.intValue() >= Level.WARNING.intValue()) {
      return level.intValue() >= Level.SEVERE.intValue() ? "error" : "warning";
    }
    return level.intValue() >= Level.INFO.intValue() ? "info" : "debug";
  }
}
