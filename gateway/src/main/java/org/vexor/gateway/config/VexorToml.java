package org.vexor.gateway.config;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.runtime.status.ConfigException;

/// The layout of `vexor.toml`: a table per command, and `[masque]` for the commands that use a
/// proxy.
public final class VexorToml {
  /// The table that configures the MASQUE client.
  public static final String MASQUE = "masque";

  /// The known top-level tables.
  public static final Set<String> TABLES =
      Set.of(
          "aggregate",
          "doctor",
          "gossip",
          "ledger",
          "localnet",
          MASQUE,
          "proxy",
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

  /// Reads one table; empty if it is absent. A misspelled table or a key outside any table is an
  /// error for every command, since it would otherwise be ignored silently.
  ///
  /// @param keys the keys that the table may have
  /// @throws ConfigException if the file is unreadable or has an unknown name
  public static TomlTable table(Path file, String name, Set<String> keys) throws ConfigException {
    TomlTable root = TomlTable.read(file);
    var known = new TreeSet<>(TABLES);
    known.add(name);
    for (String key : root.keys()) {
      if (!known.contains(key) && (keys.contains(key) || !root.isTable(key))) {
        throw new ConfigException(
            root.isTable(key)
                ? "%s: unknown table [%s]; write [%s.%s]".formatted(file, key, name, key)
                : "%s: key %s is outside a table; add [%s] above it".formatted(file, key, name));
      }
    }
    return root.requireKnownKeys(known).table(name).requireKnownKeys(keys);
  }
}
