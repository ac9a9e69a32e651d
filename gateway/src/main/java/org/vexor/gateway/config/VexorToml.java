package org.vexor.gateway.config;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.runtime.status.ConfigException;

/// The file `vexor.toml`: one for all commands, a table for each and `[masque]` for those that
/// send.
public final class VexorToml {
  /// The table of the proxy that what sends goes through.
  public static final String MASQUE = "masque";

  /// What may stand at its top, besides what a reader asks for by name.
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

  /// One table of the file; an empty one where it is not there. A misspelt table, and a key above
  /// any, is an error whoever reads the file: else what it says would not hold, without a word.
  ///
  /// @param keys that the table may have
  /// @throws ConfigException when the file cannot be read, or has a name that is not known
  public static TomlTable table(Path file, String name, Set<String> keys) throws ConfigException {
    TomlTable all = TomlTable.read(file);
    var known = new TreeSet<>(TABLES);
    known.add(name);
    for (String key : all.keys()) {
      if (!known.contains(key) && (keys.contains(key) || !all.isTable(key))) {
        throw new ConfigException(
            all.isTable(key)
                ? "%s: unknown table [%s]; write [%s.%s]".formatted(file, key, name, key)
                : "%s: key %s is outside a table; add [%s] above it".formatted(file, key, name));
      }
    }
    return all.onlyKnown(known).table(name).onlyKnown(keys);
  }
}
