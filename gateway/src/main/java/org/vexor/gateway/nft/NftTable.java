package org.vexor.gateway.nft;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// An nftables table that lives as long as this process. From Linux 5.12 it is owned by an `nft -i`
/// child, which exits when its input closes, even after `kill -9`. Thread-safe.
public final class NftTable implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(NftTable.class.getName());
  private static final long EXIT_TIMEOUT_SECONDS = 5;
  private static final long POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

  /// A command whose output marks that the preceding ones have completed. It needs no kernel call.
  private static final String SENTINEL_COMMAND = "describe tcp dport";

  private static final String SENTINEL_OUTPUT = "payload expression";

  private final String name;
  private final Optional<Process> owner;
  private volatile boolean closed;

  /// The result of creating a table.
  public sealed interface Attempt {
    /// The table is installed.
    record Done(NftTable table) implements Attempt {}

    /// Nothing is installed, because the kernel or `nft` does not support the rules.
    ///
    /// @param reason the error from `nft`
    record Refused(String reason) implements Attempt {}
  }

  private NftTable(String name, Optional<Process> owner) {
    this.name = name;
    this.owner = owner;
  }

  /// Deletes a table that an earlier process left behind.
  ///
  /// @param name with its family, such as `inet vexor`
  /// @return false if a running process owns it
  /// @throws IllegalStateException if `nft` fails, so that the table's state is unknown
  public static boolean deleteStale(String name) {
    CommandResult result = CommandResult.nft("delete table " + name);
    if (result.succeeded()) {
      return true;
    }
    // EPERM means either an owner or missing privileges. Only the latter prevents a listing.
    if (result.isNotPermitted()) {
      result = CommandResult.nft("list table " + name);
    }
    if (!result.succeeded() && !result.isTableMissing()) {
      throw failure("access", name, result);
    }
    return result.isTableMissing();
  }

  /// Creates a table atomically.
  ///
  /// @param name with its family, such as `inet vexor`
  /// @param rules each with `%s` for the table's name
  /// @throws IllegalStateException if `nft` fails for any reason but a missing feature
  public static Attempt open(String name, List<String> rules) {
    String all = rules.stream().map(each -> each.formatted(name)).collect(Collectors.joining("; "));
    Process process = startOwner();
    try {
      if (ProcessIo.await(
          process, ProcessIo.DEFAULT_TIMEOUT, () -> createOwned(process, name, all))) {
        return new Attempt.Done(new NftTable(name, Optional.of(process)));
      }
    } catch (IOException _) {
      // It exited, as a build without interactive mode does.
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "cannot create nftables table "
              + name
              + ": nft "
              + e.getMessage()
              + "; check that `nft list tables` responds",
          e);
    }
    stop(process);
    CommandResult result = CommandResult.nft("add table " + name + "; " + all);
    if (result.succeeded()) {
      return new Attempt.Done(new NftTable(name, Optional.empty()));
    }
    if (result.isUnsupported()) {
      return new Attempt.Refused(result.reason());
    }
    throw failure("create", name, result);
  }

  /// Returns whether the `nft -i` process has created the table, as its owner.
  private static boolean createOwned(Process process, String name, String rules)
      throws IOException {
    Writer input = process.outputWriter();
    input.write(
        "add table " + name + " { flags owner; }; " + rules + "\n" + SENTINEL_COMMAND + "\n");
    input.flush();
    BufferedReader output = process.inputReader();
    boolean refused = false;
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      refused |= line.contains("Error:");
      if (line.contains(SENTINEL_OUTPUT)) {
        return !refused;
      }
    }
    return false;
  }

  /// Starts `nft -i` with the signals that Vexor handles ignored. Terminals and systemd signal
  /// child processes too, and the table must survive a reload, log rotation, thread dump or drain.
  private static Process startOwner() {
    try {
      return new ProcessBuilder("/bin/sh", "-c", "trap '' HUP INT QUIT TERM USR1; exec nft -i")
          .redirectErrorStream(true)
          .start();
    } catch (IOException e) {
      throw new IllegalStateException("cannot start nft: " + e.getMessage(), e);
    }
  }

  private static IllegalStateException failure(String action, String name, CommandResult result) {
    String fix =
        result.isNotPermitted()
            ? "run as root, or with CAP_NET_ADMIN as an ambient capability"
            : "check that nftables is installed and `nft list tables` works";
    return new IllegalStateException(
        "cannot " + action + " nftables table " + name + ": " + result.reason() + "; " + fix);
  }

  /// Runs a task once if the table disappears before it is closed: when its owner exits or, if it
  /// has none, when another program deletes it.
  public void onLoss(Runnable task) {
    Thread.ofPlatform()
        .daemon()
        .name("nft-monitor")
        .start(
            () -> {
              awaitLossOrClose();
              if (!closed) {
                task.run();
              }
            });
  }

  private void awaitLossOrClose() {
    if (owner.isPresent()) {
      var _ = owner.get().onExit().join();
      return;
    }
    int failures = 0;
    while (!closed) {
      CommandResult result = CommandResult.nft("list table " + name);
      if (result.isTableMissing()) {
        return;
      }
      failures = result.succeeded() ? 0 : failures + 1;
      // A signal to the process group can cause a single failure.
      if (failures == 2) {
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot check that nftables table {0} still exists: {1}",
            name,
            result.reason());
      }
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
  }

  private static void stop(Process process) {
    try {
      process.outputWriter().close();
    } catch (IOException _) {
      // It has already exited.
    }
    try {
      if (!process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        ProcessIo.kill(process);
        boolean _ = process.waitFor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    closed = true;
    owner.ifPresentOrElse(NftTable::stop, this::delete);
  }

  private void delete() {
    CommandResult result = CommandResult.nft("delete table " + name);
    if (!result.succeeded() && !result.isTableMissing()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot delete nftables table {0}: {1}; run `nft delete table {0}`",
          name,
          result.reason());
    }
  }
}
