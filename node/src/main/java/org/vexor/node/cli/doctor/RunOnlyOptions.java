package org.vexor.node.cli.doctor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.cli.run.RunCommand;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/// Lets `vexor doctor` accept the command line of `vexor run`. Each option of `run` that `doctor`
/// lacks is added to it, hidden unless it is a MASQUE option. `doctor` reads none of them itself:
/// it [forwards][#forward] them.
public final class RunOnlyOptions {
  /// The description of each added option, by which [#reportIgnored] recognizes it.
  private static final String IGNORED_MARKER = "Ignored";

  private RunOnlyOptions() {}

  /// Adds the missing options of `run` to the `doctor` command.
  public static void addTo(CommandSpec doctor) {
    CommandSpec run = CommandSpec.forAnnotatedObject(new RunCommand());
    LogOptions.addTo(run);
    for (OptionSpec option : run.options()) {
      if (Arrays.stream(option.names()).anyMatch(doctor.optionsMap()::containsKey)) {
        continue;
      }
      if (OptionTable.masqueKey(option).isPresent()) {
        doctor.addOption(option.toBuilder().build());
      } else {
        doctor.addOption(
            OptionSpec.builder(option.names())
                .arity(option.arity())
                .type(option.arity().max() == 0 ? boolean.class : String[].class)
                .negatable(option.negatable())
                .hidden(true)
                .userObject(option.userObject())
                .description(IGNORED_MARKER)
                .build());
      }
    }
  }

  /// Returns the options of `run` that `doctor` was given, as a command line of `run`.
  ///
  /// @param forwardsProxy whether `--proxy` names the proxy of the node
  static List<String> forward(ParseResult doctor, boolean forwardsProxy) {
    var arguments = new ArrayList<>(List.of("run"));
    for (OptionSpec option : doctor.matchedOptionsSet()) {
      String name = option.longestName();
      // Doctor's own options are in groups, except for the timeout.
      boolean isOwn = option.group() != null || name.equals("--cluster-timeout");
      if (isOwn && !(forwardsProxy && name.equals("--proxy"))) {
        continue;
      }
      if (option.arity().max() > 0) {
        option.originalStringValues().forEach(value -> arguments.add(name + "=" + value));
      } else {
        arguments.add(option.<Boolean>getValue() ? name : name.replaceFirst("^--no-", "--"));
      }
    }
    return arguments;
  }

  /// Prints the names of the given options that only the validation of a whole node would check.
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
