package org.vexor.node.settings;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.vexor.runtime.status.ConfigException;

/// Detects changes to the keys of the configuration file that a command reads only at start-up.
/// Such a change is not applied when the command reloads the file, and needs a restart.
public final class StartupKeys {
  private final OptionTable table;
  private final Optional<Path> file;
  private final Map<String, Setting> initialSettings;

  /// Records the current settings in the command's table of `file`, for later comparison. A file
  /// that is not a regular file, such as a pipe, is ignored.
  public StartupKeys(OptionTable table, Optional<Path> file) throws ConfigException {
    this.table = table;
    this.file = file.filter(Files::isRegularFile);
    initialSettings = read();
  }

  private Map<String, Setting> read() throws ConfigException {
    return Settings.of(table, file, Map.of()).byKey();
  }

  /// Returns text to append to the log message of a reload, starting with a semicolon. The text
  /// lists the changed keys that need a restart, or warns that the file is now invalid. It is empty
  /// if the file is valid and no such key has changed.
  public String restartNotice() {
    try {
      Map<String, Setting> current = read();
      List<String> changed =
          table.options().keySet().stream()
              .filter(
                  key ->
                      !table.isDeclared(key)
                          && !Objects.equals(initialSettings.get(key), current.get(key)))
              .toList();
      return changed.isEmpty() ? "" : "; restart to apply " + String.join(", ", changed);
    } catch (ConfigException _) {
      return "; a restart would fail, see 'vexor config check'";
    }
  }
}
