package org.vexor.node.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.vexor.runtime.status.ConfigException;

/// Detects changes of the keys that a command reads only at start.
public final class StartupKeys {
  private final OptionTable table;
  private final Optional<Path> file;
  private final Map<String, Setting> atStart;

  public StartupKeys(OptionTable table, Optional<Path> file) throws ConfigException {
    this.table = table;
    this.file = file.filter(Files::isRegularFile);
    atStart = read();
  }

  private Map<String, Setting> read() throws ConfigException {
    return Settings.of(table, file, Map.of()).byKey();
  }

  /// A suffix for the message of a reload; empty if no such key has changed.
  public String changes() {
    try {
      Map<String, Setting> now = read();
      List<String> changed =
          table.options().keySet().stream()
              .filter(
                  key ->
                      !table.isReloadable(key) && !Objects.equals(atStart.get(key), now.get(key)))
              .toList();
      return changed.isEmpty() ? "" : "; restart to apply " + String.join(", ", changed);
    } catch (ConfigException _) {
      return "; a restart would fail, see 'vexor config check'";
    }
  }
}
