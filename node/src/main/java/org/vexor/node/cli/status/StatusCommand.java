package org.vexor.node.cli.status;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.status.StatusClient;
import org.vexor.node.status.StatusException;
import org.vexor.node.status.StatusTable;
import picocli.CommandLine.Command;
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
    },
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print the full status as one JSON object")
  private boolean json;

  @Option(
      names = {"--socket", "--status-socket"},
      paramLabel = "PATH",
      description =
          "Status socket of the process (default: the socket of the current user's running"
              + " node, if there is exactly one)")
  private @Nullable Path socketPath;

  @Option(
      names = "--check",
      description = "Exit with status 1 if a component is degraded, or off although it is needed")
  private boolean failIfUnhealthy;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws UserException {
    PrintWriter out = spec.commandLine().getOut();
    try {
      JsonNode status = StatusClient.query(socketPath == null ? StatusClient.find() : socketPath);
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
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }
}
