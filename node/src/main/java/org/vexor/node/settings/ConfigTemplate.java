package org.vexor.node.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.vexor.gateway.config.ConfigKey;
import org.vexor.gateway.config.Key;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates a `vexor.toml` in which every documented key is described and commented out.
public final class ConfigTemplate {
  private static final int MAX_LINE_LENGTH = 80;

  /// A key as the template and the manual show it.
  ///
  /// @param sample its TOML value: the default, or an upper-case placeholder
  public record Entry(String name, String sample, String description) {}

  private ConfigTemplate() {}

  /// Returns the template for `root` and all its subcommands.
  public static String of(CommandSpec root) {
    var tables = new LinkedHashMap<String, List<Entry>>();
    tables.put("run", List.of()); // Insert [run] now, so that it comes first in the file.
    for (OptionTable table : OptionTable.all(root)) {
      var keys = new ArrayList<Entry>();
      table.options().values().stream()
          .filter(option -> !option.hidden())
          .forEach(option -> keys.add(entry(option)));
      keys.addAll(fileKeys(table.name()));
      tables.put(table.name(), keys);
      if (table.name().equals(VexorToml.PROXY)) {
        tables.put(VexorToml.LIMITS, fileKeys(VexorToml.LIMITS));
      }
    }
    tables.put(VexorToml.MASQUE, fileKeys(VexorToml.MASQUE));
    var text = new StringBuilder();
    appendComment(
        text,
        "Vexor configuration: one table per command, one key per option. Uncomment a key to set it; upper-case values are placeholders. The command line overrides the environment (VEXOR_RUN_TVU_BIND for tvu_bind in [run]), which overrides this file. Validate it with 'vexor config check FILE'.");
    tables.forEach((name, keys) -> appendTable(text, name, keys));
    return text.toString();
  }

  /// The declared keys of `table` that are not named after an option.
  public static List<Entry> fileKeys(String table) {
    return VexorToml.keys(table).stream()
        .filter(key -> !key.declaration().name().isEmpty())
        .map(ConfigTemplate::entry)
        .toList();
  }

  private static Entry entry(ConfigKey key) {
    Key declared = key.declaration();
    List<String> values =
        key.defaults().isEmpty() && !declared.label().isEmpty()
            ? List.of(declared.label())
            : key.defaults();
    return new Entry(
        key.name(),
        declared.sample().isEmpty()
            ? toml(values, key.type(), key.isRepeatable())
            : declared.sample(),
        declared.keyHelp().isEmpty() ? declared.help() : declared.keyHelp());
  }

  private static Entry entry(OptionSpec option) {
    String value = Setting.defaultOf(option).orElse(option.paramLabel().replace("\"", ""));
    return new Entry(
        OptionTable.key(option),
        toml(List.of(value), option.type(), option.isMultiValue()),
        String.join(" ", option.description()).strip());
  }

  private static String toml(List<String> values, Class<?> type, boolean isArray) {
    boolean isBare =
        type.isPrimitive()
            || type == Boolean.class
            || type == Duration.class
            || Number.class.isAssignableFrom(type);
    String text =
        values.stream()
            .map(each -> isBare ? each : '"' + each + '"')
            .collect(Collectors.joining(", "));
    return isArray ? "[" + text + "]" : text;
  }

  private static void appendTable(StringBuilder text, String name, List<Entry> keys) {
    text.append("\n[").append(name).append("]\n");
    for (Entry key : keys) {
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
