package org.vexor.gateway.host;

import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/// An nftables table that, unless it is persistent, lives as long as this process. From Linux 5.12
/// it is owned by an `nft -i` child, which exits when its input closes, even after `kill -9`, and
/// no other program can change it. Not thread-safe.
public final class NftTable implements HostState.Setting {
  private static final System.Logger LOG = System.getLogger(NftTable.class.getName());
  private static final long EXIT_TIMEOUT_SECONDS = 5;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /// A command whose output marks that the preceding ones have completed. It needs no kernel call.
  private static final String SENTINEL_COMMAND = "describe tcp dport";

  private static final String SENTINEL_OUTPUT = "payload expression";

  private final HostState host;
  private final String name;
  private final Lifetime lifetime;
  private List<String> rules;
  private volatile Optional<Process> owner = Optional.empty();

  /// Without an owner, the rules as `nft` listed them after their creation.
  private String listing = "";

  private enum Lifetime {
    OWNED,
    OWNED_IF_POSSIBLE,
    PERSISTENT
  }

  /// The result of creating a table.
  public sealed interface Attempt {
    /// The table is installed.
    record Done(NftTable table) implements Attempt {}

    /// Nothing is installed, because the kernel or `nft` does not support the rules.
    ///
    /// @param reason the error from `nft`
    record Refused(String reason) implements Attempt {}
  }

  private NftTable(HostState host, String name, List<String> rules, Lifetime lifetime) {
    this.host = host;
    this.name = name;
    this.rules = rules;
    this.lifetime = lifetime;
  }

  /// Deletes a table that an earlier process left behind.
  ///
  /// @param name with its family, such as `inet vexor`
  /// @return false if a running process owns it
  /// @throws IllegalStateException if `nft` fails, so that the table's state is unknown
  public static boolean deleteStale(String name) {
    CommandResult result = Nft.run("delete table " + name);
    if (result.succeeded()) {
      return true;
    }
    // EPERM means either an owner or missing privileges. Only the latter prevents a listing.
    if (result.isNotPermitted()) {
      result = Nft.run("list table " + name);
    }
    if (!result.succeeded() && !result.isTableMissing()) {
      throw failure("access", name, result);
    }
    return result.isTableMissing();
  }

  /// Creates a table atomically, and has `host` keep and close it.
  ///
  /// @param name with its family, such as `inet vexor`
  /// @param rules each with `%s` for the table's name
  /// @throws IllegalStateException if `nft` fails for any reason but a missing feature
  public static Attempt open(HostState host, String name, List<String> rules) {
    return new NftTable(host, name, rules, Lifetime.OWNED_IF_POSSIBLE).open();
  }

  /// Like [#open], for rules that would harm the host if they outlived a killed process.
  public static Attempt openOwned(HostState host, String name, List<String> rules) {
    return new NftTable(host, name, rules, Lifetime.OWNED).open();
  }

  /// Creates or atomically replaces a table that stays until it is deleted, and has `host` keep it.
  ///
  /// @throws IllegalStateException if `nft` fails
  public static NftTable openPersistent(HostState host, String name, List<String> rules) {
    var table = new NftTable(host, name, rules, Lifetime.PERSISTENT);
    table.recreate();
    host.keep("nftables table " + name, POLL_INTERVAL, table);
    return table;
  }

  private Attempt open() {
    boolean _ = deleteStale(name);
    Optional<String> refusal = create();
    if (refusal.isPresent()) {
      return new Attempt.Refused(refusal.get());
    }
    host.keep("nftables table " + name, POLL_INTERVAL, this);
    return new Attempt.Done(this);
  }

  /// Creates or atomically replaces the table, and returns the reason if that is not supported.
  private Optional<String> create() {
    String all = rules.stream().map(each -> each.formatted(name)).collect(Collectors.joining("; "));
    String deletion = "delete table " + name + "; ";
    Optional<Process> running = owner.filter(Process::isAlive);
    if (listing.isEmpty() && lifetime != Lifetime.PERSISTENT) {
      Process process = running.orElseGet(this::startOwner);
      Optional<String> error =
          execute(
              process,
              (running.isPresent() ? deletion : "")
                  + ("add table " + name + " { flags owner; }; " + all));
      if (error.isEmpty() || running.isPresent()) {
        owner = Optional.of(process);
        return error;
      }
      stop(process);
      if (lifetime == Lifetime.OWNED) {
        return Optional.of("a table with an owner needs Linux 5.12 and `nft -i`: " + error.get());
      }
    }
    owner = Optional.empty();
    String addition = "add table " + name + "; ";
    CommandResult result = Nft.run(addition + deletion + addition + all);
    if (result.isUnsupported()) {
      return Optional.of(result.reason());
    }
    if (!result.succeeded()) {
      throw failure("create", name, result);
    }
    listing = Nft.listRules("table " + name).output();
    return Optional.empty();
  }

  /// Runs a transaction in an `nft -i` process, and returns its first error.
  private Optional<String> execute(Process process, String commands) {
    ProcessIo<Optional<String>> exchange =
        () -> {
          Writer input = process.outputWriter();
          input.write(commands + "\n" + SENTINEL_COMMAND + "\n");
          input.flush();
          BufferedReader output = process.inputReader();
          Optional<String> error = Optional.empty();
          for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (line.contains(SENTINEL_OUTPUT)) {
              return error;
            }
            error = error.isEmpty() && line.contains("Error:") ? Optional.of(line) : error;
          }
          throw new EOFException();
        };
    try {
      return ProcessIo.await(process, ProcessIo.DEFAULT_TIMEOUT, exchange);
    } catch (IOException _) {
      return Optional.of("nft has exited"); // as a build without interactive mode does
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "cannot create nftables table "
              + name
              + ": nft "
              + e.getMessage()
              + "; check that `nft list tables` responds",
          e);
    }
  }

  private Process startOwner() {
    try {
      Process process = Nft.start();
      var _ = process.onExit().thenRun(() -> wakeIfOwner(process));
      return process;
    } catch (IOException e) {
      throw new IllegalStateException("cannot start nft: " + e.getMessage(), e);
    }
  }

  private void wakeIfOwner(Process process) {
    if (owner.equals(Optional.of(process))) {
      host.wake();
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

  public boolean hasRules(List<String> expected) {
    return rules.equals(expected);
  }

  /// Atomically replaces the rules, if they differ.
  ///
  /// @throws IllegalStateException if `nft` fails
  public void update(List<String> newRules) {
    List<String> previous = rules;
    if (!hasRules(newRules)) {
      rules = newRules;
      try {
        recreate();
      } catch (IllegalStateException e) {
        rules = previous;
        throw e;
      }
    }
  }

  @Override
  public boolean restore() {
    boolean isIntact = owner.map(Process::isAlive).orElseGet(this::isListingUnchanged);
    if (!isIntact) {
      recreate();
    }
    return !isIntact;
  }

  private boolean isListingUnchanged() {
    CommandResult result = Nft.listRules("table " + name);
    if (!result.succeeded() && !result.isTableMissing()) {
      throw failure("read", name, result);
    }
    return result.succeeded() && result.output().equals(listing);
  }

  private void recreate() {
    Optional<String> refusal = create();
    if (refusal.isPresent()) {
      throw new IllegalStateException("nftables: " + refusal.get());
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
    if (lifetime != Lifetime.PERSISTENT) {
      owner.ifPresentOrElse(NftTable::stop, this::delete);
    }
  }

  private void delete() {
    CommandResult result = Nft.run("delete table " + name);
    if (!result.succeeded() && !result.isTableMissing()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "cannot delete nftables table {0}: {1}; run `nft delete table {0}`",
          name,
          result.reason());
    }
  }
}
