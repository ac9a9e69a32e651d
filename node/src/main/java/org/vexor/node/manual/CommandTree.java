package org.vexor.node.manual;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Queries the command model for the help, man pages and completions.
public final class CommandTree {
  private static final String EXAMPLE = "Example: ";

  private CommandTree() {}

  /// A command and all its descendants, in pre-order.
  public static List<CommandSpec> all(CommandSpec root) {
    var all = new ArrayList<CommandSpec>();
    all.add(root);
    for (CommandSpec subcommand : subcommands(root)) {
      all.addAll(all(subcommand));
    }
    return all;
  }

  /// The visible subcommands in the order of the help, without aliases.
  static List<CommandSpec> subcommands(CommandSpec command) {
    return new LinkedHashSet<>(command.subcommands().values())
        .stream()
            .map(CommandLine::getCommandSpec)
            .filter(each -> !each.usageMessage().hidden())
            .toList();
  }

  /// The visible options, sorted by name.
  public static List<OptionSpec> options(CommandSpec command) {
    return command.options().stream()
        .filter(option -> !option.hidden())
        .sorted(Comparator.comparing(CommandTree::name))
        .toList();
  }

  /// An option's documented name: its first long one. Later long names are hidden aliases.
  public static String name(OptionSpec option) {
    return Arrays.stream(option.names())
        .filter(name -> name.startsWith("--"))
        .findFirst()
        .orElseThrow();
  }

  /// The documented name and any one-letter name, separated by a comma.
  public static String names(OptionSpec option) {
    return Arrays.stream(option.names())
        .filter(name -> !name.startsWith("--") || name.equals(name(option)))
        .collect(Collectors.joining(", "));
  }

  /// The first paragraph of the description, without its period.
  public static String summary(CommandSpec command) {
    return command.usageMessage().description()[0].replaceFirst("\\.$", "");
  }

  /// The command lines in the paragraphs of the description that start with `Example: `.
  public static List<String> examples(CommandSpec command) {
    return Arrays.stream(command.usageMessage().description())
        .filter(each -> each.startsWith(EXAMPLE))
        .map(each -> each.substring(EXAMPLE.length()))
        .toList();
  }

  /// The paragraphs of the description other than summary and examples.
  public static List<String> details(CommandSpec command) {
    return Arrays.stream(command.usageMessage().description())
        .skip(1)
        .filter(each -> !each.startsWith(EXAMPLE))
        .toList();
  }
}
