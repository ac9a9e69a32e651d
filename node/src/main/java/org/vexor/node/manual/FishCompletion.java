package org.vexor.node.manual;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Generates the completion script for the fish shell. The scripts for bash and zsh are generated
/// by picocli.
public final class FishCompletion {
  private FishCompletion() {}

  /// Returns the completion script for `root` and all its subcommands.
  public static String of(CommandSpec root) {
    var lines = new ArrayList<String>();
    for (CommandSpec command : CommandTree.all(root)) {
      String commandCondition = condition(command);
      // Offer each subcommand as an argument (-a) with a description (-d), and no file names (-f).
      for (CommandSpec subcommand : CommandTree.subcommands(command)) {
        lines.add(
            "complete -c %s -f %s -a %s -d %s"
                .formatted(
                    root.name(),
                    commandCondition,
                    subcommand.name(),
                    quoted(CommandTree.summary(subcommand))));
      }
      for (OptionSpec option : CommandTree.options(command)) {
        lines.add("complete -c " + root.name() + " " + commandCondition + optionArguments(option));
      }
    }
    return String.join("\n", lines) + "\n";
  }

  /// Returns the fish `-n` condition that holds when this command has been typed, but none of its
  /// subcommands.
  private static String condition(CommandSpec command) {
    var conditions = new ArrayList<String>();
    for (CommandSpec each = command; each.parent() != null; ) {
      conditions.addFirst("__fish_seen_subcommand_from " + each.name());
      each = each.parent();
    }
    List<CommandSpec> subcommands = CommandTree.subcommands(command);
    if (!subcommands.isEmpty()) {
      conditions.add(
          "not __fish_seen_subcommand_from "
              + subcommands.stream().map(CommandSpec::name).collect(Collectors.joining(" ")));
    }
    return conditions.isEmpty() ? "" : "-n " + quoted(String.join("; and ", conditions));
  }

  /// Returns the arguments of fish's `complete` command that describe an option: `-l` or `-s` for
  /// each long or short name, `-r` if it requires a value, and `-d` for its description.
  private static String optionArguments(OptionSpec option) {
    var text = new StringBuilder();
    for (String name : CommandTree.names(option).split(", ", -1)) {
      text.append(name.startsWith("--") ? " -l " + name.substring(2) : " -s " + name.substring(1));
    }
    if (option.arity().max() > 0) {
      text.append(" -r");
    }
    return text + " -d " + quoted(String.join(" ", option.description()).strip());
  }

  private static String quoted(String text) {
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'";
  }
}
