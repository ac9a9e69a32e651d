package org.vexor.node.cli.options;

import java.util.ArrayList;
import java.util.List;
import org.vexor.node.cli.startup.AddressWait;
import org.vexor.node.cli.startup.OutputPaths;
import org.vexor.node.cli.startup.RequiredProxy;
import org.vexor.node.settings.ParseErrorMessages;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.io.FileFailure;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// The result of validating a command without running it, for `vexor config check` and `vexor
/// doctor`. Messages name keys instead of options where the settings come from a file.
///
/// @param values what [Validated#validate] returned for the command and its option groups
/// @param warnings the options that would have no effect, a heap that is too small, an unusable
///   status socket, and listen addresses that this host lacks
public record Validation(List<Object> values, List<String> warnings) {
  /// Validates a command that was parsed with its settings.
  ///
  /// @param isComplete false if the user may add options, so that a missing one is no fault
  /// @throws ConfigException for the first error
  public static Validation of(ParseResult parsed, boolean isComplete)
      throws ConfigException, InterruptedException {
    CommandSpec command = parsed.commandSpec();
    Settings.current(command).orElseThrow().throwIfCausedBySetting(parsed.errors());
    try {
      if (isComplete && !parsed.errors().isEmpty()) {
        throw new ConfigException(
            ParseErrorMessages.simplify(String.valueOf(parsed.errors().getFirst().getMessage())));
      }
      RequiredProxy.check(command);
      var values = new ArrayList<Object>();
      validate(command, values);
      new OutputPaths(command).requireFile("--log");
      var warnings = new ArrayList<>(isComplete ? OptionEffects.check(command) : List.<String>of());
      warnings.addAll(Settings.current(command).orElseThrow().formerKeyWarnings());
      addResourceWarnings(command, warnings);
      if (LogOptions.isLongRunning(command)) {
        warnings.addAll(AddressWait.of(command).warnings());
      }
      return new Validation(
          values, warnings.stream().map(text -> Settings.explain(command, text)).toList());
    } catch (ConfigException e) {
      throw new ConfigException(Settings.explain(command, FileFailure.explain(e)), e);
    }
  }

  private static void addResourceWarnings(CommandSpec commandOrMixin, List<String> warnings) {
    if (commandOrMixin.userObject() instanceof Validated validated) {
      warnings.addAll(validated.validationWarnings());
    }
    commandOrMixin.mixins().values().forEach(mixin -> addResourceWarnings(mixin, warnings));
  }

  private static void validate(CommandSpec commandOrMixin, List<Object> values)
      throws ConfigException, InterruptedException {
    if (commandOrMixin.userObject() instanceof Validated validated) {
      values.addAll(validated.validate());
    }
    for (CommandSpec mixin : commandOrMixin.mixins().values()) {
      validate(mixin, values);
    }
  }
}
