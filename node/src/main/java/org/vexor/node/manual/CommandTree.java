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

/// Queries picocli's model of the commands and options, for generating the help, man pages and
/// shell completions.
public final class CommandTree {
  private static final String EXAMPLE_PREFIX = "Example: ";

  private CommandTree() {}

  /// Returns `root` and all its visible descendants, in pre-order.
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

  /// Returns an option's documented name, which is its first long name. Further long names are
  /// Agave's.
  public static String name(OptionSpec option) {
    return Arrays.stream(option.names())
        .filter(name -> name.startsWith("--"))
        .findFirst()
        .orElseThrow();
  }

  /// Returns an option's short names and its documented long name, separated by commas.
  public static String names(OptionSpec option) {
    return Arrays.stream(option.names())
        .filter(name -> !name.startsWith("--") || name.equals(name(option)))
        .collect(Collectors.joining(", "));
  }

  /// Returns the first paragraph of the command's description, without the final period.
  public static String summary(CommandSpec command) {
    return command.usageMessage().description()[0].replaceFirst("\\.$", "");
  }

  /// Returns the example command lines. Each is a paragraph of the description that starts with
  /// `Example: `; the prefix is removed.
  public static List<String> examples(CommandSpec command) {
    return Arrays.stream(command.usageMessage().description())
        .filter(each -> each.startsWith(EXAMPLE_PREFIX))
        .map(each -> each.substring(EXAMPLE_PREFIX.length()))
        .toList();
  }

  /// Returns the paragraphs of the description other than the summary and the examples.
  public static List<String> details(CommandSpec command) {
    return Arrays.stream(command.usageMessage().description())
        .skip(1)
        .filter(each -> !each.startsWith(EXAMPLE_PREFIX))
        .toList();
  }
}
