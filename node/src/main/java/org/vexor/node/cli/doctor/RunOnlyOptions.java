package org.vexor.node.cli.doctor;

import java.util.Arrays;
import java.util.List;
import org.vexor.node.cli.common.LogOptions;
import org.vexor.node.cli.run.RunCommand;
import org.vexor.node.manual.CommandTree;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Lets `vexor doctor` accept the command line of `vexor run`. Each option of `run` that `doctor`
/// lacks is added as a hidden option that has no effect.
public final class RunOnlyOptions {
  /// The description of each added option, by which [#reportIgnored] recognizes it.
  private static final String IGNORED_MARKER = "Ignored";

  private RunOnlyOptions() {}

  /// Adds the missing options of `run` to the `doctor` command.
  public static void addTo(CommandSpec doctor) {
    CommandSpec run = CommandSpec.forAnnotatedObject(new RunCommand());
    LogOptions.addTo(run);
    for (OptionSpec option : run.options()) {
      if (Arrays.stream(option.names()).noneMatch(doctor.optionsMap()::containsKey)) {
        doctor.addOption(
            OptionSpec.builder(option.names())
                .arity(option.arity())
                .type(option.arity().max() == 0 ? boolean.class : String[].class)
                .negatable(option.negatable())
                .hidden(true)
                .description(IGNORED_MARKER)
                .build());
      }
    }
  }

  /// If the `doctor` command was given options that it ignores, prints their names to standard
  /// error.
  static void reportIgnored(CommandSpec doctor) {
    List<String> ignored =
        doctor.commandLine().getParseResult().matchedOptions().stream()
            .filter(option -> List.of(option.description()).contains(IGNORED_MARKER))
            .map(CommandTree::name)
            .distinct()
            .toList();
    if (!ignored.isEmpty()) {
      doctor.commandLine().getErr().println("not checked: " + String.join(", ", ignored));
    }
  }
}
