package org.vexor.node.cli;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.vexor.base.text.Environment;
import org.vexor.node.cli.doctor.RunOnlyOptions;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.cli.options.BuildVersion;
import org.vexor.node.cli.options.LogOptions;
import org.vexor.node.cli.run.RunCommand;
import org.vexor.node.cli.startup.RequiredProxy;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.manual.CommandTree;
import org.vexor.node.settings.OptionTable;
import org.vexor.node.settings.ServiceLayout;
import org.vexor.node.settings.Settings;
import org.vexor.packet.OptionName;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/// The `vexor` command, which is the root of the command tree, and the factory methods for its
/// picocli [CommandLine].
@Command(
    name = "vexor",
    description = {
      "Receive and send a Solana cluster's transactions without running a validator.",
      "Example: vexor localnet",
      "Example: vexor run --cluster localnet"
    },
    exitCodeList = {
      "0:Success, or a long-running command was stopped by SIGTERM",
      "1:A check or transaction failed, or a service failed and should be restarted",
      "2:Usage or configuration error",
      "130:Interrupted by SIGINT (Ctrl-C)"
    })
public final class VexorCommand implements Callable<Integer> {
  /// Set by picocli before [#call].
  @Spec private CommandSpec spec;

  /// All top-level commands, in the order in which the help lists them.
  private static final List<Class<?>> COMMANDS =
      CommandGroup.ALL.stream().flatMap(group -> group.commands().stream()).toList();

  /// Commands that inspect the other commands, and therefore need all of them to be registered.
  private static final Set<Class<?>> NEED_ALL_COMMANDS =
      Set.of(CompletionCommand.class, ConfigCommand.class, HelpCommand.class);

  /// The names of the long-running commands that get the logging options. A subcommand is listed by
  /// its last word, such as `serve` for `vexor tpu serve` and `socks` for `vexor tunnel socks`.
  private static final Set<String> COMMANDS_WITH_LOG_OPTIONS =
      Set.of("aggregate", "ip", "localnet", "proxy", "run", "serve", "socks", "transparent", "udp");

  /// The top-level commands that take no settings from `vexor.toml` or the environment.
  private static final Set<String> COMMANDS_WITHOUT_SETTINGS =
      Set.of("completion", "config", "help", "keygen", "version");

  VexorCommand() {}

  /// Creates a command line with all commands and Vexor's error handlers. The caller executes it
  /// and exits with the result. The returned object is not thread-safe.
  public static CommandLine commandLine() {
    return commandLine(COMMANDS, Environment.PROCESS);
  }

  /// Creates the command line for the main program. Unlike the one from [#commandLine()], it sets
  /// up the logging of the whole process before it runs a command. To start faster, it registers
  /// only the command named by the first argument where possible, and none for `vexor --help`.
  public static CommandLine commandLineFor(String... arguments) {
    if (arguments.length == 1 && Set.of("--help", "-h").contains(arguments[0])) {
      return commandLine(List.of(), Environment.PROCESS);
    }
    return commandLine(commandsFor(arguments), Environment.PROCESS)
        .withService(ServiceLayout.PACKAGED)
        .setExecutionStrategy(VexorCommand::executeAsMain);
  }

  /// Runs the parsed command as the main program. Unless only the help or the version is requested,
  /// it first applies the `--user` option of `vexor run`, and sets up logging and the standard
  /// streams.
  private static int executeAsMain(ParseResult parseResult) {
    Integer helpExitCode = CommandLine.executeHelpRequest(parseResult);
    if (helpExitCode != null) {
      return helpExitCode;
    }
    CommandSpec command = parseResult.asCommandLineList().getLast().getCommandSpec();
    try {
      if (command.userObject() instanceof RunCommand run) {
        // Switch to the `--user` account before the log file is opened, or root would own it.
        run.switchUser();
      }
      LogOptions.redirectOutput(parseResult.commandSpec().commandLine(), command);
    } catch (ConfigException | InterruptedException e) {
      throw new CommandLine.ExecutionException(command.commandLine(), "cannot start", e);
    }
    return execute(parseResult);
  }

  /// Runs the parsed command, unless it would bypass a required proxy.
  private static int execute(ParseResult parseResult) {
    Integer helpExitCode = CommandLine.executeHelpRequest(parseResult);
    if (helpExitCode != null) {
      return helpExitCode;
    }
    CommandLine command = parseResult.asCommandLineList().getLast();
    // Picocli's own error for a parent command would not list the subcommands.
    if (!command.getSubcommands().isEmpty()
        && !(command.getCommand() instanceof Callable
            || command.getCommand() instanceof Runnable)) {
      String names = String.join(", ", command.getSubcommands().keySet());
      throw new ParameterException(
          command, "missing subcommand: " + names.replaceFirst(", (\\S+)$", " or $1"));
    }
    for (String warning :
        Settings.current(command.getCommandSpec())
            .map(Settings::formerKeyWarnings)
            .orElse(List.of())) {
      ProcessLog.of(command.getErr()).warn(warning);
    }
    try {
      RequiredProxy.enforce(command.getCommandSpec());
    } catch (ConfigException e) {
      throw new CommandLine.ExecutionException(command, "cannot start", e);
    }
    return new CommandLine.RunLast().execute(parseResult);
  }

  /// Returns the top-level commands that are needed to execute `arguments`.
  private static List<Class<?>> commandsFor(String... arguments) {
    List<Class<?>> namedCommands =
        COMMANDS.stream()
            .filter(each -> arguments.length > 0 && commandName(each).equals(arguments[0]))
            .filter(each -> !NEED_ALL_COMMANDS.contains(each))
            .toList();
    return namedCommands.isEmpty() ? COMMANDS : namedCommands;
  }

  private static String commandName(Class<?> command) {
    return CommandGroup.declaration(command).name();
  }

  /// Like [#commandLine()], but reads settings from `environment` instead of the process
  /// environment. If `arguments` name a command, it registers only the commands that they need.
  public static CommandLine commandLine(Map<String, String> environment, String... arguments) {
    return commandLine(commandsFor(arguments), environment);
  }

  /// Creates a command line that has only the top-level command with the given name.
  static ConfiguredCommandLine commandLine(String command, Map<String, String> environment) {
    return commandLine(commandsFor(command), environment);
  }

  private static ConfiguredCommandLine commandLine(
      List<Class<?>> commands, Map<String, String> environment) {
    var commandLine =
        new ConfiguredCommandLine(
            new VexorCommand(),
            () -> configure(new CommandLine(new VexorCommand()), commands),
            Environment.of(environment));
    var _ = configure(commandLine, commands);
    return commandLine;
  }

  private static CommandLine configure(CommandLine rootCommandLine, List<Class<?>> commands) {
    OptionName.useFlags();
    commands.forEach(rootCommandLine::addSubcommand);
    for (CommandSpec command : CommandTree.all(rootCommandLine.getCommandSpec())) {
      // A command that is a method must declare these options itself, or picocli passes it the
      // wrong arguments.
      command.mixinStandardHelpOptions(true).versionProvider(new BuildVersion());
      if (needsConfigOption(command)) {
        addConfigOption(command);
      }
      if (COMMANDS_WITH_LOG_OPTIONS.contains(command.name()) && command.subcommands().isEmpty()) {
        LogOptions.addTo(command);
      }
    }
    CommandLine doctor = rootCommandLine.getSubcommands().get("doctor");
    if (doctor != null) {
      RunOnlyOptions.addTo(doctor.getCommandSpec());
    }
    return rootCommandLine
        .registerConverter(Path.class, new PathConverter())
        .setExecutionStrategy(VexorCommand::execute)
        .setUsageHelpAutoWidth(true)
        .setHelpSectionKeys(List.of("page"))
        .setHelpSectionMap(
            Map.of("page", help -> new HelpPage(help.commandSpec(), help.colorScheme()).brief()))
        .setParameterExceptionHandler(new UsageErrors())
        .setExecutionExceptionHandler(new ExecutionErrors());
  }

  /// Whether a command takes settings from `vexor.toml`, but does not declare a `--config` option
  /// itself.
  private static boolean needsConfigOption(CommandSpec command) {
    // Word 0 of the qualified name is `vexor`, and word 1 is the top-level command.
    return command.parent() != null
        && command.subcommands().isEmpty()
        && !COMMANDS_WITHOUT_SETTINGS.contains(command.qualifiedName(" ").split(" ", -1)[1])
        && !command.optionsMap().containsKey(OptionTable.CONFIG_OPTION);
  }

  private static void addConfigOption(CommandSpec command) {
    command.addOption(
        OptionSpec.builder(OptionTable.CONFIG_OPTION)
            .paramLabel("FILE")
            .type(Path.class)
            .description("TOML configuration file; see 'vexor config'")
            .build());
  }

  @Override
  public Integer call() {
    spec.commandLine().usage(spec.commandLine().getErr());
    return CommandLine.ExitCode.USAGE;
  }
}
