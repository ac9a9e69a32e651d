package org.vexor.node.cli.options;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.log.ProcessLog;
import org.vexor.node.settings.Settings;
import org.vexor.node.status.ProcessRole;
import org.vexor.node.status.StatusDocument;
import org.vexor.node.status.StatusException;
import org.vexor.node.status.StatusServer;
import org.vexor.packet.report.EngineStatus;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.version.BuildInfo;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The `--status-socket` option, which sets the Unix socket that `vexor status` queries.
public final class StatusOptions implements Validated {
  /// The option value that disables the socket.
  public static final String NONE = "none";

  /// The options that tell processes apart in `vexor status`. None takes a secret.
  private static final List<String> IDENTIFYING_OPTIONS =
      List.of("--cluster", "--config", "--ledger", "--listen", "--report-as", "--tvu-bind");

  @Option(
      names = "--status-socket",
      paramLabel = "PATH",
      converter = PathText.class,
      description =
          "Unix socket for 'vexor status', in a directory with mode 0700; none disables the socket (default: PID.sock in /run/vexor, $XDG_RUNTIME_DIR/vexor or /tmp/vexor-UID)")
  private @Nullable String socketPath;

  @Spec private CommandSpec spec;

  /// Refuses an invalid path while parsing, since a failure to open the socket is only a warning.
  static final class PathText implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      var _ = new PathConverter().convert(text);
      return text;
    }
  }

  /// A handle to a running service. Closing it stops the service and throws no checked exception.
  public interface ServiceHandle extends AutoCloseable {
    @Override
    void close();
  }

  /// Opens the status socket, unless the option is `none`. If opening fails, prints a warning to
  /// `messages` and continues without the socket.
  ///
  /// @param components the registry of the components whose status is served
  /// @param engine supplies the status of the packet engine, which sends and receives UDP datagrams
  public ServiceHandle serve(
      Components components, Supplier<EngineStatus> engine, PrintWriter messages) {
    return serve(components, Optional.of(engine), messages);
  }

  /// Like [#serve(Components, Supplier, PrintWriter)], for a process that may have no packet engine
  /// yet.
  ///
  /// @param engine supplies the packet engine's status; empty while a node is starting
  public ServiceHandle serve(
      Components components, Optional<Supplier<EngineStatus>> engine, PrintWriter messages) {
    if (NONE.equals(socketPath)) {
      return () -> {};
    }
    try {
      var document = new StatusDocument(BuildInfo.CURRENT.version(), role(), components, engine);
      StatusServer server =
          socketPath == null
              ? StatusServer.start(document)
              : StatusServer.start(PathConverter.convert("--status-socket", socketPath), document);
      return server::close;
    } catch (StatusException | ConfigException e) {
      ProcessLog.of(messages).warn(warning(e));
      return () -> {};
    }
  }

  @Override
  public List<String> validationWarnings() {
    CommandSpec command = spec.commandLine().getCommandSpec();
    // The systemd units override the file's socket on their command lines.
    if (socketPath == null
        || socketPath.equals(NONE)
        || Settings.holder(command).flatMap(Settings.Holder::inspectedService).isPresent()) {
      return List.of();
    }
    OptionSpec user = command.findOption("--user");
    try {
      StatusServer.requirePrivateDirectory(
          PathConverter.convert("--status-socket", socketPath),
          /* checksOwner= */ user == null || user.stringValues().isEmpty());
      return List.of();
    } catch (StatusException | ConfigException e) {
      return List.of(warning(e));
    }
  }

  private static String warning(Exception failure) {
    return "cannot open the status socket: " + failure.getMessage();
  }

  private ProcessRole role() {
    CommandSpec command = spec.commandLine().getCommandSpec();
    var options = new HashMap<String, String>();
    for (String name : IDENTIFYING_OPTIONS) {
      OptionSpec option = command.findOption(name);
      if (option != null && !option.stringValues().isEmpty()) {
        options.put(
            name,
            option.getValue() instanceof Path path
                ? path.toAbsolutePath().normalize().toString()
                : String.join(",", option.stringValues()));
      }
    }
    return new ProcessRole(command.qualifiedName().replaceFirst("^\\S+ ", ""), options);
  }
}
