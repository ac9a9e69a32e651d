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
final class ConfiguredLine extends CommandLine implements Settings.Holder {
  private final Supplier<CommandLine> parserFactory;
  private final Map<String, String> environment;
  private Optional<Settings> currentSettings = Optional.empty();

  /// Creates the command line.
  ///
  /// @param parserFactory creates a separate parser for the same commands, which is used to inspect
  ///   the arguments before they are executed
  ConfiguredLine(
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
  public int execute(String... arguments) {
    currentSettings = Optional.empty();
    String[] all = arguments;
    if (mayHaveSettings(arguments)) {
      try {
        all = withSettings(arguments);
      } catch (ConfigException e) {
        getErr().println("vexor: " + e.getMessage());
        getErr().flush();
        return ExitCode.USAGE;
      }
    }
    return super.execute(all);
  }

  private boolean mayHaveSettings(String... arguments) {
    return Arrays.stream(arguments).anyMatch(each -> each.startsWith(OptionTable.FILE))
        || environment.keySet().stream().anyMatch(each -> each.startsWith("VEXOR_"));
  }

  /// Returns `arguments` with the options from the configuration file and the environment inserted
  /// after the command name.
  private String[] withSettings(String... arguments) throws ConfigException {
    CommandSpec command = getCommandSpec();
    int commandWords = 0;
    for (String word : arguments) {
      CommandLine next = command.subcommands().get(word);
      if (next == null) {
        break;
      }
      command = next.getCommandSpec();
      commandWords++;
    }
    if (!OptionTable.exists(command)) {
      return arguments;
    }
    ParseResult explicit = parseLeniently(parserFactory.get(), arguments);
    Optional<Path> file =
        Optional.ofNullable(explicit.<Path>matchedOptionValue(OptionTable.FILE, null))
            .or(() -> Optional.ofNullable(environment.get(Settings.FILE_VARIABLE)).map(Path::of));
    var all = new ArrayList<>(List.of(arguments).subList(0, commandWords));
    if (!explicit.hasMatchedOption(OptionTable.FILE) && file.isPresent()) {
      all.add(OptionTable.FILE + "=" + file.get());
    }
    Settings settings = Settings.of(OptionTable.of(command), file, environment);
    all.addAll(settings.withCommandLine(explicit).arguments());
    currentSettings = Optional.of(settings);
    settings.attributeErrors(
        parseLeniently(parserFactory.get(), all.toArray(String[]::new)).errors());
    all.addAll(List.of(arguments).subList(commandWords, arguments.length));
    return all.toArray(String[]::new);
  }

  /// Parses arguments and collects the errors instead of throwing them.
  ///
  /// @param parser is left in error-collecting mode, so the caller must not reuse it
  /// @return the parse result of the innermost subcommand
  static ParseResult parseLeniently(CommandLine line, String... arguments) {
    CommandTree.all(line.getCommandSpec()).forEach(each -> each.parser().collectErrors(true));
    ParseResult result = line.parseArgs(arguments);
    while (result.hasSubcommand()) {
      result = result.subcommand();
    }
    return result;
  }
}
