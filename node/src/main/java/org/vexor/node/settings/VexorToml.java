package org.vexor.node.settings;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.gateway.config.TomlTable;
import org.vexor.gateway.masque.MasqueConfig;
import org.vexor.runtime.status.ConfigException;

/// The layout of `vexor.toml`: a table per command, and `[masque]` for the commands that use a
/// proxy.
public final class VexorToml {
  /// The table that configures the MASQUE client.
  public static final String MASQUE = "masque";

  /// The table that configures the MASQUE proxy.
  public static final String PROXY = "proxy";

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

  private VexorToml() {}

  /// Returns the `[masque]` table, which is empty if the file has none.
  ///
  /// @throws ConfigException if the file has an unknown table or key
  public static TomlTable masque(TomlTable root) throws ConfigException {
    // Check for stray top-level keys here, because table() would suggest adding [masque] above them
    // even if they belong to a command.
    for (String key : root.keys()) {
      if (!root.isTable(key) && !TABLES.contains(key) && !MasqueConfig.KEYS.contains(key)) {
        throw new ConfigException(
            "%s: key %s is outside a table; add the table of its command above it, such as [run]"
                .formatted(root.file(), key));
      }
    }
    return table(root, MASQUE, MasqueConfig.KEYS).requireKnownKeys(MasqueConfig.KEYS);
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
