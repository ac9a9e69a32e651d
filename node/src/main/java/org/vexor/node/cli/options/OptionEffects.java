package org.vexor.node.cli.options;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Model.CommandSpec;

/// Finds the options of a command that are set but would have no effect. Such an option is refused
/// if ignoring it is unsafe, and causes a warning otherwise. Not thread-safe.
public final class OptionEffects {
  /// A command or option group with options whose effect depends on other options.
  public interface Conditional {
    /// States those dependencies. Must not read a file or open a connection.
    void checkEffects(OptionEffects effects) throws ConfigException;
  }

  private final CommandSpec command;
  private final List<String> warnings = new ArrayList<>();

  private OptionEffects(CommandSpec command) {
    this.command = command;
  }

  /// Checks a parsed command and its option groups, and returns the warnings.
  ///
  /// @throws ConfigException if an option is refused
  public static List<String> check(CommandSpec command) throws ConfigException {
    var effects = new OptionEffects(command);
    effects.visit(command);
    return List.copyOf(effects.warnings);
  }

  /// Like [#check], but prints the warnings to the command's standard error.
  public static void report(CommandSpec command) throws ConfigException {
    PrintWriter err = command.commandLine().getErr();
    check(command).forEach(text -> ProcessLog.of(err).warn(Settings.explain(command, text)));
  }

  private void visit(CommandSpec commandOrMixin) throws ConfigException {
    if (commandOrMixin.userObject() instanceof Conditional conditional) {
      conditional.checkEffects(this);
    }
    for (CommandSpec mixin : commandOrMixin.mixins().values()) {
      visit(mixin);
    }
  }

  /// Whether any of `options` is set on the command line, in the environment or in the file.
  ///
  /// @throws IllegalArgumentException if the command has no such option
  public boolean isSet(String... options) {
    return !filterSet(options).isEmpty();
  }

  /// Warns of each of `options` that is set, unless `hasEffect`.
  ///
  /// @param reason completes "OPTION has no effect", such as `without --ledger`
  public void warnUnless(boolean hasEffect, String reason, String... options) {
    for (String option : filterSet(options)) {
      String prefix = option + " has no effect ";
      if (!hasEffect && warnings.stream().noneMatch(each -> each.startsWith(prefix))) {
        warn(prefix + reason);
      }
    }
  }

  /// Adds a warning that is not about a single option.
  public void warn(String message) {
    warnings.add(message);
  }

  /// Refuses the first of `options` that is set, unless `hasEffect`.
  ///
  /// @param reason completes "OPTION has no effect", and states the harm and the fix
  public void refuseUnless(boolean hasEffect, String reason, String... options)
      throws ConfigException {
    List<String> set = filterSet(options);
    if (!hasEffect && !set.isEmpty()) {
      throw new ConfigException(set.getFirst() + " has no effect " + reason);
    }
  }

  private List<String> filterSet(String... options) {
    for (String option : options) {
      if (command.findOption(option) == null) {
        throw new IllegalArgumentException(command.qualifiedName() + " has no option " + option);
      }
    }
    return Arrays.stream(options)
        .filter(command.commandLine().getParseResult()::hasMatchedOption)
        .toList();
  }
}
