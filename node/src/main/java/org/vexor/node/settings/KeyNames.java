package org.vexor.node.settings;

import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.OptionSpec;

/// Finds the names of options in a message, and replaces them with their configuration keys.
final class KeyNames {
  /// Matches an option, or a quoted command line, whose options must stay.
  private static final Pattern OPTION =
      Pattern.compile("'vexor [^']*'|(?<![\\w/-])--[a-z][a-z0-9-]*");

  private KeyNames() {}

  /// Returns the options that `message` names and that have a key.
  static List<OptionSpec> optionsIn(String message, OptionTable table) {
    return OPTION
        .matcher(message)
        .results()
        .map(match -> table.command().optionsMap().get(match.group()))
        .filter(Objects::nonNull)
        .filter(OptionTable::hasKey)
        .toList();
  }

  /// Replaces each option with `TABLE.KEY`, such as `--tvu-bind` with `run.tvu_bind`.
  static String replace(String message, OptionTable table) {
    return OPTION
        .matcher(message)
        .replaceAll(
            match -> {
              OptionSpec option = table.command().optionsMap().get(match.group());
              return Matcher.quoteReplacement(
                  option != null && OptionTable.hasKey(option)
                      ? table.qualifiedKey(option)
                      : match.group());
            });
  }
}
