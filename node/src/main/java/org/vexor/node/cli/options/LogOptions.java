package org.vexor.node.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.vexor.base.text.UserFile;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.log.EscapingWriter;
import org.vexor.node.log.LineOutput;
import org.vexor.node.log.LogFormat;
import org.vexor.node.log.LogLevels;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.process.HangupSignal;
import org.vexor.node.process.Progress;
import org.vexor.node.process.SystemSignal;
import org.vexor.node.settings.SpellingHint;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// The logging options of commands that run until they are stopped.
public final class LogOptions implements OptionEffects.Conditional {
  /// The name under which these options are registered as a picocli mixin of a command.
  private static final String MIXIN_NAME = "log";

  /// Commands that typically run as a system service.
  private static final Set<String> SERVICE_COMMANDS = Set.of("run", "proxy", "aggregate");

  /// Commands whose output is not escaped, because they use control characters to color or redraw
  /// the terminal.
  private static final Set<String> UNESCAPED_COMMANDS = Set.of("help", "spy");

  /// The unqualified names of the commands that write status lines to standard output: `proxy` and
  /// the subcommands of `tunnel`. Their standard output is written asynchronously, with control
  /// characters escaped. `run` is not listed because it sets up its standard output itself.
  private static final Set<String> STDOUT_STATUS_COMMANDS =
      Set.of("proxy", "ip", "socks", "transparent", "udp");

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "Append the log to FILE, which SIGHUP and SIGUSR1 reopen; - for standard error (default: standard error, but 'vexor proxy' and 'vexor tunnel' print their status lines to standard output)")
  private @Nullable String file;

  @Option(
      names = "--log-format",
      paramLabel = "plain|time|json",
      converter = FormatConverter.class,
      description =
          "Log format: plain (message only), time (with timestamp and level) or json (default: plain; time with --log FILE)")
  private @Nullable LogFormat format;

  @Option(
      names = "--log-level",
      paramLabel = "LEVELS",
      converter = LevelsConverter.class,
      description =
          "Log level: error, warn, info or debug, also per component, as in info,gossip=debug (default: info)")
  private @Nullable LogLevels levels;

  @Option(
      names = "--quiet",
      description = "Log only warnings and errors, unless --log-level is set")
  private boolean quiet;

  static final class FormatConverter implements CommandLine.ITypeConverter<LogFormat> {
    @Override
    public LogFormat convert(String text) {
      return Arrays.stream(LogFormat.values())
          .filter(each -> each.name().equalsIgnoreCase(text))
          .findFirst()
          .orElseThrow(
              () -> new TypeConversionException("'" + text + "' is not plain, time or json"));
    }
  }

  static final class LevelsConverter implements CommandLine.ITypeConverter<LogLevels> {
    @Override
    public LogLevels convert(String text) {
      try {
        return LogLevels.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  @Override
  public void checkEffects(OptionEffects effects) {
    for (String name : levels == null ? List.<String>of() : levels.unknownComponents()) {
      effects.warn(
          "--log-level: '%s' is not a known component%s"
              .formatted(name, SpellingHint.of(name, LogLevels.COMPONENTS)));
    }
  }

  /// Adds the logging options to `command`.
  public static void addTo(CommandSpec command) {
    command.addMixin(MIXIN_NAME, CommandSpec.forAnnotatedObject(new LogOptions()));
  }

  private static Optional<LogOptions> optionsOf(CommandSpec command) {
    return Optional.ofNullable(command.mixins().get(MIXIN_NAME))
        .map(mixin -> (LogOptions) mixin.userObject());
  }

  /// Whether `command` runs until it is stopped. Exactly those commands have the logging options.
  public static boolean isLongRunning(CommandSpec command) {
    return optionsOf(command).isPresent();
  }

  /// Whether `--quiet` or `--log-format json` is set. Either one suppresses the line of text that
  /// `vexor run` prints for each slot.
  public static boolean isTerse(CommandSpec command) {
    return optionsOf(command).filter(log -> log.quiet || log.format == LogFormat.JSON).isPresent();
  }

  /// Whether `--log` is set, in which case `proxy` and `tunnel` write their status lines to the log
  /// instead of standard output.
  public static boolean hasDestination(CommandSpec command) {
    return optionsOf(command).filter(log -> log.file != null).isPresent();
  }

  /// Redirects the output of `rootCommandLine`. If `command` has the logging options, this replaces
  /// the error writer with the log, and installs the signal handlers that reopen output files. For
  /// the [#STDOUT_STATUS_COMMANDS], it also replaces the output writer.
  ///
  /// If `command` has no logging options, both writers are made to escape control characters,
  /// unless it is one of the [#UNESCAPED_COMMANDS].
  ///
  /// @throws ConfigException if the log file cannot be opened
  public static void redirectOutput(CommandLine rootCommandLine, CommandSpec command)
      throws ConfigException {
    Optional<LogOptions> options = optionsOf(command);
    if (options.isPresent()) {
      options.get().install(rootCommandLine, command.name());
    } else if (!UNESCAPED_COMMANDS.contains(command.name())) {
      rootCommandLine
          .setOut(EscapingWriter.to(rootCommandLine.getOut()))
          .setErr(EscapingWriter.to(rootCommandLine.getErr()));
    }
  }

  private void install(CommandLine commandLine, String commandName) throws ConfigException {
    Optional<Path> path =
        file == null || file.equals("-")
            ? Optional.empty()
            : Optional.of(PathConverter.convert("--log", file));
    try {
      commandLine.setErr(
          ProcessLog.install(
              path,
              Objects.requireNonNullElse(
                  format, path.isPresent() ? LogFormat.TIME : LogFormat.PLAIN),
              Objects.requireNonNullElse(levels, LogLevels.parse(quiet ? "warn" : "info"))));
      if (STDOUT_STATUS_COMMANDS.contains(commandName)) {
        commandLine.setOut(EscapingWriter.to(LineOutput.stdout(LineOutput.JSON_MARKER).writer()));
      }
    } catch (IOException e) {
      throw new ConfigException("--log " + file + " cannot be written: " + UserFile.reason(e), e);
    }
    SystemSignal.on("USR1", LineOutput::reopenAll);
    // Make SIGHUP reopen the output files instead of stopping the process, if there is a log file
    // or if a service runs without a terminal. Otherwise closing the terminal must stop the
    // command. HangupSignal reopens the files itself, so no further action is needed.
    if (path.isPresent() || (SERVICE_COMMANDS.contains(commandName) && !Progress.isTerminal())) {
      HangupSignal.on(() -> {});
    }
  }
}
