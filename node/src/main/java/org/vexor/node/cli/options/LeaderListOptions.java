package org.vexor.node.cli.options;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.log.ProcessLog;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.tpu.leader.LeaderList;
import picocli.CommandLine.Option;

/// The options that restrict which leaders receive transactions.
public final class LeaderListOptions implements Validated {
  @Option(
      names = "--leader-allowlist",
      paramLabel = "FILE",
      description =
          "File of the only leaders that may receive transactions, one validator identity per line; reloaded when it changes (default: all leaders)")
  private @Nullable Path allowlist;

  @Option(
      names = "--leader-denylist",
      paramLabel = "FILE",
      description =
          "File of leaders that must not receive transactions, one validator identity per line; reloaded when it changes")
  private @Nullable Path denylist;

  /// Whether either option is set.
  public boolean isSet() {
    return allowlist != null || denylist != null;
  }

  /// Opens the list, which the caller closes. Returns empty if neither option is set.
  ///
  /// @param messages receives the size of the list, and later its reloads and warnings
  public Optional<LeaderList> open(PrintWriter messages) throws ConfigException {
    NodeLog log = ProcessLog.of(messages);
    Optional<LeaderList> list = open(log);
    list.ifPresent(opened -> log.info("using the " + opened));
    return list;
  }

  /// Like [#open(PrintWriter)], but fails if the list allows no leader.
  public Optional<LeaderList> openNonEmpty(PrintWriter messages) throws ConfigException {
    Optional<LeaderList> list = open(messages);
    if (allowlist != null && list.orElseThrow().size() == 0) {
      list.get().close();
      throw new ConfigException("nothing was sent: add a validator identity to " + allowlist);
    }
    return list;
  }

  private Optional<LeaderList> open(NodeLog log) throws ConfigException {
    if (allowlist != null && denylist != null) {
      throw new ConfigException(
          "--leader-allowlist and --leader-denylist cannot be combined; remove the denied leaders from the allowlist");
    }
    try {
      if (allowlist != null) {
        return Optional.of(LeaderList.allow(allowlist, log::log));
      }
      return denylist == null ? Optional.empty() : Optional.of(LeaderList.deny(denylist, log::log));
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public List<?> validate() throws ConfigException {
    Optional<LeaderList> list = open((_, _) -> {});
    list.ifPresent(LeaderList::close);
    return list.stream().toList();
  }
}
