package org.vexor.node.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.Settings;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/// A picocli command line that converts the settings in `vexor.toml` and the environment to
/// options, and inserts them between the command name and the user's own arguments.
final class ConfiguredCommandLine extends CommandLine implements Settings.Holder {
  private final Supplier<CommandLine> parserFactory;
  private final Map<String, String> environment;

  /// The settings of the current execution; empty if none were looked up for its command.
  private Optional<Settings> currentSettings = Optional.empty();

  /// Creates the command line.
  ///
  /// @param parserFactory creates a separate parser for the same commands, which is used to inspect
  ///   the arguments before they are executed
  ConfiguredCommandLine(
      Object command, Supplier<CommandLine> parserFactory, Map<String, String> environment) {
    super(command);
    this.parserFactory = parserFactory;
    this.environment = environment;
  }

  @Override
  public Optional<Settings> settings() {
    return currentSettings;
  }

  @Override
  public Map<String, String> environment() {
    return environment;
  }

  @Override
  public int execute(String... arguments) {
    currentSettings = Optional.empty();
    String[] allArguments = arguments;
    if (mayHaveSettings(arguments)) {
      try {
        allArguments = withSettings(arguments);
      } catch (ConfigException e) {
        getErr().println("vexor: " + e.getMessage());
        getErr().flush();
        return ExitCode.USAGE;
      }
    }
    return super.execute(allArguments);
  }

  /// Whether `--config` is given or any `VEXOR_` environment variable is set. Otherwise there are
  /// no settings to look up.
  private boolean mayHaveSettings(String... arguments) {
    return Arrays.stream(arguments).anyMatch(each -> each.startsWith(OptionTable.CONFIG_OPTION))
        || environment.keySet().stream().anyMatch(each -> each.startsWith("VEXOR_"));
  }

  /// Returns `arguments` with the options from the configuration file and the environment inserted
  /// after the command name. If the command takes no settings, `arguments` is returned unchanged.
  private String[] withSettings(String... arguments) throws ConfigException {
    CommandSpec command = getCommandSpec();
    int commandWordCount = 0;
    for (String word : arguments) {
      CommandLine subcommand = command.subcommands().get(word);
      if (subcommand == null) {
        break;
      }
      command = subcommand.getCommandSpec();
      commandWordCount++;
    }
    if (!OptionTable.hasTable(command)) {
      return arguments;
    }
    ParseResult userArguments = parseLeniently(parserFactory.get(), arguments);
    Optional<Path> file =
        Optional.ofNullable(userArguments.<Path>matchedOptionValue(OptionTable.CONFIG_OPTION, null))
            .or(() -> Optional.ofNullable(environment.get(Settings.FILE_VARIABLE)).map(Path::of));
    var allArguments = new ArrayList<>(List.of(arguments).subList(0, commandWordCount));
    if (!userArguments.hasMatchedOption(OptionTable.CONFIG_OPTION) && file.isPresent()) {
      allArguments.add(OptionTable.CONFIG_OPTION + "=" + file.get());
    }
    Settings settings = Settings.of(OptionTable.of(command), file, environment);
    allArguments.addAll(settings.withCommandLine(userArguments).arguments());
    currentSettings = Optional.of(settings);
    settings.throwIfCausedBySetting(
        parseLeniently(parserFactory.get(), allArguments.toArray(String[]::new)).errors());
    allArguments.addAll(List.of(arguments).subList(commandWordCount, arguments.length));
    return allArguments.toArray(String[]::new);
  }

  /// Parses arguments and collects the errors instead of throwing them.
  ///
  /// @param parser the parser to use; it stays in error-collecting mode, so it must not be reused
  /// @return the parse result of the innermost subcommand
  static ParseResult parseLeniently(CommandLine parser, String... arguments) {
    CommandTree.all(parser.getCommandSpec()).forEach(each -> each.parser().collectErrors(true));
    ParseResult result = parser.parseArgs(arguments);
    while (result.hasSubcommand()) {
      result = result.subcommand();
    }
    return result;
  }
}
