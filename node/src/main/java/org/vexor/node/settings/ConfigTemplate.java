package org.vexor.node.settings;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/// Generates a `vexor.toml` in which every documented key is described and commented out.
public final class ConfigTemplate {
  private static final int MAX_LINE_LENGTH = 80;

  private ConfigTemplate() {}

  /// Returns the template for `root` and all its subcommands.
  public static String of(CommandSpec root) {
    var tables = new LinkedHashMap<String, List<ConfigKey>>();
    tables.put("run", List.of()); // Insert [run] now, so that it comes first in the file.
    for (OptionTable table : OptionTable.all(root)) {
      var keys = new ArrayList<ConfigKey>();
      List<ConfigKey> explicitKeys = ConfigKey.EXPLICIT_KEYS.getOrDefault(table.name(), List.of());
      table.options().entrySet().stream()
          .filter(entry -> !entry.getValue().hidden())
          .filter(
              entry -> explicitKeys.stream().noneMatch(each -> each.name().equals(entry.getKey())))
          .forEach(entry -> keys.add(ConfigKey.of(entry.getKey(), entry.getValue())));
      keys.addAll(explicitKeys);
      tables.put(table.name(), keys);
      if (table.name().equals("proxy")) {
        tables.put("proxy.limits", ConfigKey.EXPLICIT_KEYS.getOrDefault("proxy.limits", List.of()));
      }
    }
    tables.put(VexorToml.MASQUE, ConfigKey.EXPLICIT_KEYS.getOrDefault(VexorToml.MASQUE, List.of()));
    var text = new StringBuilder();
    appendComment(
        text,
        "Vexor configuration: one table per command, one key per option. Uncomment a key to set it; upper-case values are placeholders. The command line overrides the environment (VEXOR_RUN_TVU_BIND for tvu_bind in [run]), which overrides this file. Validate it with 'vexor config check FILE'.");
    tables.forEach((name, keys) -> appendTable(text, name, keys));
    return text.toString();
  }

  private static void appendTable(StringBuilder text, String name, List<ConfigKey> keys) {
    text.append("\n[").append(name).append("]\n");
    for (ConfigKey key : keys) {
      text.append('\n');
      appendComment(text, key.description());
      text.append('#').append(key.name()).append(" = ").append(key.sample()).append('\n');
    }
  }

  /// Appends `description` as TOML comment lines, wrapped at [#MAX_LINE_LENGTH] columns.
  private static void appendComment(StringBuilder text, String description) {
    int column = 0;
    for (String word : description.split("\\s+", -1)) {
      if (column == 0 || column + 1 + word.length() > MAX_LINE_LENGTH) {
        text.append(column == 0 ? "# " : "\n# ").append(word);
        column = 2 + word.length();
      } else {
        text.append(' ').append(word);
        column += 1 + word.length();
      }
    }
    text.append('\n');
  }
}
