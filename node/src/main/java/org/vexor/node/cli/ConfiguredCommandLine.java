package org.vexor.node.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.base.text.PathResolver;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.ServiceLayout;
import org.vexor.node.settings.Settings;
import org.vexor.node.settings.TomlTable;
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

  /// The services whose file `doctor`, `status` and `config` read by default; empty if no default
  /// applies.
  private Optional<ServiceLayout> service = Optional.empty();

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

  /// Makes the file of `layout` the default of the commands that inspect a service.
  ConfiguredCommandLine withService(ServiceLayout layout) {
    service = Optional.of(layout);
    return this;
  }

  /// Returns the default configuration file of `vexor config`.
  Optional<Path> defaultFile() throws ConfigException {
    return fileVariable()
        .or(() -> service.map(ServiceLayout::file).filter(file -> !Files.notExists(file)));
  }

  /// Returns the file that `VEXOR_CONFIG` names.
  Optional<Path> fileVariable() throws ConfigException {
    String text = environment.get(Settings.FILE_VARIABLE);
    if ("".equals(text)) {
      throw new ConfigException(Settings.FILE_VARIABLE + " is empty; name a file, or unset it");
    }
    return Optional.ofNullable(text)
        .map(name -> name.startsWith("~/") ? PathResolver.PROCESS.resolve(name) : Path.of(name));
  }

  /// Reads a file for inspection: the paths in that of the services are resolved as they would.
  TomlTable inspect(Path file) throws ConfigException {
    return TomlTable.read(
        file,
        service
            .filter(layout -> layout.isFile(file))
            .map(ServiceLayout::paths)
            .orElse(PathResolver.PROCESS));
  }

  @Override
  public Optional<ServiceLayout> inspectedService() {
    return service.filter(layout -> layout.paths().equals(currentFile().paths()));
  }

  private TomlTable currentFile() {
    return currentSettings.map(Settings::file).orElse(TomlTable.EMPTY);
  }

  @Override
  public ParseResult resolve(List<String> arguments) throws ConfigException {
    return resolve(currentFile(), arguments);
  }

  /// Parses a command with the settings of `file` and the environment, and collects the errors.
  ParseResult resolve(TomlTable file, List<String> arguments) throws ConfigException {
    ConfiguredCommandLine other = VexorCommand.commandLine(arguments.getFirst(), environment);
    other.service = service;
    var invocation = other.new Invocation(arguments);
    Settings settings = Settings.of(OptionTable.of(invocation.command), file, environment);
    return parseLeniently(other, invocation.withSettings(settings, invocation.parse(), true));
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
        ErrorLine.print(getErr(), e.getMessage());
        return ExitCode.USAGE;
      }
    }
    return super.execute(allArguments);
  }

  /// Whether `--config` is given, any `VEXOR_` environment variable is set, or the default file
  /// applies. Otherwise there are no settings to look up.
  private boolean mayHaveSettings(String... arguments) {
    return Arrays.stream(arguments).anyMatch(each -> each.startsWith(OptionTable.CONFIG_OPTION))
        || environment.keySet().stream().anyMatch(each -> each.startsWith("VEXOR_"))
        || (arguments.length > 0 && serviceFileFor(arguments[0]).isPresent());
  }

  private Optional<Path> serviceFileFor(String command) {
    return service.map(ServiceLayout::file).filter(file -> DefaultFile.concerns(file, command));
  }

  /// Returns `arguments` with the options from the configuration file and the environment inserted
  /// after the command name. If the command takes no settings, `arguments` is returned unchanged.
  private String[] withSettings(String... arguments) throws ConfigException {
    var invocation = new Invocation(List.of(arguments));
    if (!OptionTable.hasTable(invocation.command)) {
      return arguments;
    }
    ParseResult userArguments = invocation.parse();
    Settings settings = readSettings(OptionTable.of(invocation.command), userArguments);
    settings.throwIfCausedBySetting(
        parseLeniently(parserFactory.get(), invocation.withSettings(settings, userArguments, false))
            .errors());
    return invocation.withSettings(settings, userArguments, true);
  }

  private Settings readSettings(OptionTable table, ParseResult userArguments)
      throws ConfigException {
    Path given = userArguments.<Path>matchedOptionValue(OptionTable.CONFIG_OPTION, null);
    Optional<Path> file = given == null ? fileVariable() : Optional.of(given);
    if (file.isPresent()) {
      return DefaultFile.COMMANDS.contains(table.name())
          ? Settings.of(table, inspect(file.get()), environment)
          : Settings.of(table, file, environment);
    }
    Optional<Path> serviceFile =
        serviceFileFor(table.name()).filter(_ -> DefaultFile.appliesTo(userArguments));
    if (serviceFile.isPresent()) {
      try {
        return Settings.of(table, inspect(serviceFile.get()), environment);
      } catch (ConfigException e) {
        // Only doctor is expected to diagnose the file, and only if this user may read it.
        boolean isReadable = Files.isReadable(serviceFile.get());
        if (isReadable && table.name().equals("doctor")) {
          throw e;
        }
        ProcessLog.of(getErr())
            .warn(
                e.getMessage()
                    + "; continuing without this file"
                    + (isReadable ? "" : "; use sudo to check the service's node"));
      }
    }
    return Settings.of(table, TomlTable.EMPTY, environment);
  }

  /// A command line, split into the words that name the command and the user's own arguments.
  private final class Invocation {
    private final List<String> arguments;
    private CommandSpec command = getCommandSpec();
    private int commandWordCount;

    Invocation(List<String> arguments) {
      this.arguments = arguments;
      for (String word : arguments) {
        CommandLine subcommand = command.subcommands().get(word);
        if (subcommand == null) {
          break;
        }
        command = subcommand.getCommandSpec();
        commandWordCount++;
      }
    }

    ParseResult parse() {
      return parseLeniently(parserFactory.get(), arguments.toArray(String[]::new));
    }

    /// Makes `settings` the current ones, and returns the command's words followed by them.
    ///
    /// @param appendsArguments whether the user's own arguments follow
    String[] withSettings(Settings settings, ParseResult userArguments, boolean appendsArguments) {
      var all = new ArrayList<>(arguments.subList(0, commandWordCount));
      if (!userArguments.hasMatchedOption(OptionTable.CONFIG_OPTION)
          && !settings.file().equals(TomlTable.EMPTY)) {
        all.add(OptionTable.CONFIG_OPTION + "=" + settings.file().file());
      }
      currentSettings = Optional.of(settings.withCommandLine(userArguments));
      all.addAll(currentSettings.get().arguments());
      if (appendsArguments) {
        all.addAll(arguments.subList(commandWordCount, arguments.size()));
      }
      return all.toArray(String[]::new);
    }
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
