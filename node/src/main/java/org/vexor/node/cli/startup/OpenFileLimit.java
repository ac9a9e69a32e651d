package org.vexor.node.cli.startup;

import java.util.List;
import java.util.Optional;
import org.vexor.base.MemoryBudget;
import org.vexor.base.host.FileDescriptors;
import org.vexor.node.log.ProcessLog;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.serve.http.HttpLimits;
import picocli.CommandLine.Model.CommandSpec;

/// Reports an open file limit (RLIMIT_NOFILE) that is too low: at start, and while it is reached.
public final class OpenFileLimit {
  /// The descriptors for jars, selectors, files, outbound connections and monitoring.
  private static final int RESERVE = 256;

  private OpenFileLimit() {}

  /// Logs a warning if the limit does not allow `sockets` sockets.
  ///
  /// @param purpose the settings that allow so many sockets
  public static void check(CommandSpec command, long sockets, String purpose) {
    FileDescriptors.limit()
        .ifPresent(
            limit ->
                warning(limit, sockets, purpose)
                    .ifPresent(ProcessLog.of(command.commandLine().getErr())::warn));
  }

  /// Like [#check], for the stream and RPC clients of `vexor run`.
  public static void checkNode(CommandSpec run) {
    boolean hasStreams = isSet(run, "--grpc") || isSet(run, "--sse");
    int maxSubscribers =
        run.findOption("--stream-max-subscribers").getValue() instanceof Integer value
            ? value
            : MemoryBudget.STREAM_SUBSCRIBERS.limit();
    long subscribers = hasStreams ? maxSubscribers : 0;
    long rpcClients = isSet(run, "--rpc-bind") ? HttpLimits.DEFAULT.connections() : 0;
    check(
        run,
        subscribers + rpcClients,
        "%d stream subscribers and %d RPC connections".formatted(subscribers, rpcClients));
  }

  private static boolean isSet(CommandSpec command, String option) {
    return command.findOption(option).getValue() != null;
  }

  static Optional<String> warning(long limit, long sockets, String purpose) {
    return limit >= sockets + RESERVE
        ? Optional.empty()
        : Optional.of(
            "the limit of %d open files is below the %d needed for %s; %s"
                .formatted(limit, sockets + RESERVE, purpose, FileDescriptors.REMEDY));
  }

  /// Returns a degraded row while the process is out of descriptors, and no row otherwise.
  public static List<ComponentStatus> status() {
    return Row.ifPresent(
        "open files",
        FileDescriptors.PROCESS
            .recentFailure()
            .map(reason -> new Problem(reason, FileDescriptors.REMEDY)));
  }
}
