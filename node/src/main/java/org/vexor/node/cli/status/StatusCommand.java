package org.vexor.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.errors.ErrorLine;
import org.vexor.node.cli.files.PathConverter;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.node.settings.Settings;
import org.vexor.node.settings.TomlTable;
import org.vexor.node.status.StatusClient;
import org.vexor.node.status.StatusException;
import org.vexor.node.status.StatusTable;
import org.vexor.runtime.status.ConfigException;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `vexor status`: queries the Unix domain socket on which a running Vexor process reports the
/// state of its components.
@Command(
    name = "status",
    description = {
      "Show the state of a running node, proxy or tunnel.",
      "Example: vexor status",
      "Example: vexor status --check --socket /run/vexor/status.sock",
      "Run it as the same user as that process, or as root."
    },
    exitCodeList = {
      "1:With --check, a component is degraded, or off although it is needed",
      "2:The process does not respond"
    })
public final class StatusCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print the full status as one JSON object")
  private boolean json;

  @Option(
      names = "--socket",
      paramLabel = "PATH",
      description =
          "Status socket of the process (default: status_socket of the configuration file, or else"
              + " that of the current user's only running process)")
  private @Nullable Path socketPath;

  @Option(
      names = "--check",
      description = "Exit with status 1 if a component is degraded, or off although it is needed")
  private boolean failIfUnhealthy;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws ConfigException {
    PrintWriter out = spec.commandLine().getOut();
    try {
      JsonNode status = StatusClient.query(socket());
      out.print(json ? status.toString() + System.lineSeparator() : StatusTable.of(status));
      out.flush();
      // A component whose JSON has no "healthy" field counts as healthy unless it is degraded.
      boolean isUnhealthy =
          status
              .path("components")
              .valueStream()
              .anyMatch(
                  row ->
                      !row.path("healthy")
                          .asBoolean(!row.path("state").asText().equals("degraded")));
      return failIfUnhealthy && isUnhealthy ? 1 : 0;
    } catch (StatusException e) {
      // Printed here, because the list of processes has several lines.
      ErrorLine.print(spec.commandLine().getErr(), e.getMessage());
      return ExitCode.USAGE;
    }
  }

  private Path socket() throws StatusException, ConfigException {
    if (socketPath != null) {
      return socketPath;
    }
    Optional<Settings.Holder> holder = Settings.holder(spec);
    Optional<Settings> settings = holder.flatMap(Settings.Holder::settings);
    // The systemd units override the file's socket on their command lines.
    boolean isService = holder.flatMap(Settings.Holder::inspectedService).isPresent();
    Optional<Path> configured =
        settings.isPresent()
            ? configuredSocket(settings.get().file(), isService)
            : Optional.empty();
    return configured.isPresent() && (!isService || Files.exists(configured.get()))
        ? configured.get()
        : StatusClient.find();
  }

  /// Returns the socket of the file's node, or that of its proxy if it has no node.
  ///
  /// @throws ConfigException if the socket is disabled, unless a systemd unit overrides that
  private Optional<Path> configuredSocket(TomlTable file, boolean isService)
      throws ConfigException {
    String table = file.table("run").keys().isEmpty() && file.isTable("proxy") ? "proxy" : "run";
    String variable = "VEXOR_" + table.toUpperCase(Locale.ROOT) + "_STATUS_SOCKET";
    String override = Settings.environment(spec).get(variable);
    Optional<String> text =
        override != null ? Optional.of(override) : file.table(table).text("status_socket");
    if (text.filter(StatusOptions.NONE::equals).isPresent()) {
      if (isService) {
        return Optional.empty();
      }
      throw new ConfigException(
          "this configuration has no status socket, because %s is none; set a path and restart the process, or name another socket with --socket"
              .formatted(override != null ? variable : table + ".status_socket"));
    }
    return override != null
        ? Optional.of(PathConverter.convert(variable, override))
        : file.table(table).parse("status_socket", file.paths()::resolve);
  }
}
