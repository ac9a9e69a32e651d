package org.vexor.node.settings;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.runtime.status.ConfigException;

/// The layout of `vexor.toml`: a table per command, and `[masque]` for the commands that use a
/// proxy.
public final class VexorToml {
  /// The table that configures the MASQUE client.
  public static final String MASQUE = "masque";

  /// The table that configures the MASQUE proxy.
  public static final String PROXY = "proxy";

  /// The table of the proxy's limits.
  public static final String LIMITS = PROXY + ".limits";

  /// The known top-level tables.
  public static final Set<String> TABLES =
      Set.of(
          "aggregate",
          "doctor",
          "gossip",
          "ledger",
          "localnet",
          "perf",
          MASQUE,
          PROXY,
          "run",
          "send",
          "shreds",
          "spy",
          "status",
          "stream",
          "tpu",
          "transfer",
          "tunnel",
          "vote");

  /// The keys that records declare, by table. The keys of other tables follow from options.
  private static final Map<String, List<ConfigKey>> DECLARED_KEYS =
      Stream.of(ProxyConfig.class, MasqueConfig.class)
          .flatMap(record -> ConfigKey.allOf(record).stream())
          .collect(Collectors.groupingBy(ConfigKey::table));

  private VexorToml() {}

  /// The keys of `table` that a record declares.
  public static List<ConfigKey> keys(String table) {
    return List.copyOf(DECLARED_KEYS.getOrDefault(table, List.of()));
  }

  /// The names of [#keys], and those of the tables within `table`.
  static Set<String> keyNames(String table) {
    var names = new TreeSet<>(table.equals(PROXY) ? Set.of("limits") : Set.<String>of());
    keys(table).forEach(key -> names.add(key.name()));
    return names;
  }

  /// Returns the `[masque]` table, which is empty if the file has none.
  ///
  /// @throws ConfigException if the file has an unknown table or key
  public static TomlTable masque(TomlTable root) throws ConfigException {
    Set<String> known = keyNames(MASQUE);
    // Check for stray top-level keys here, because table() would suggest adding [masque] above them
    // even if they belong to a command.
    for (String key : root.keys()) {
      if (!root.isTable(key) && !TABLES.contains(key) && !known.contains(key)) {
        throw new ConfigException(
            "%s: key %s is outside a table; add the table of its command above it, such as [run]"
                .formatted(root.file(), key));
      }
    }
    return table(root, MASQUE, known).requireKnownKeys(known);
  }

  /// Returns the table `name`, which is empty if the file has none. A misspelled table or a key
  /// outside any table is an error regardless of which table is requested, since it would otherwise
  /// be ignored silently.
  ///
  /// @param keys the keys that the table may have; the caller rejects the others
  /// @throws ConfigException if the file has an unknown table, or a key outside any table
  static TomlTable table(TomlTable root, String name, Set<String> keys) throws ConfigException {
    Path file = root.file();
    var knownTables = new TreeSet<>(TABLES);
    knownTables.add(name);
    for (String key : root.keys()) {
      if (!knownTables.contains(key) && (keys.contains(key) || !root.isTable(key))) {
        throw new ConfigException(
            root.isTable(key)
                ? "%s: unknown table [%s]; write [%s.%s]".formatted(file, key, name, key)
                : "%s: key %s is outside a table; add [%s] above it".formatted(file, key, name));
      }
    }
    return root.requireKnownKeys(knownTables).table(name);
  }
}
