package org.vexor.gateway.nft;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// A table of our own in nftables, by the program `nft`. Where the kernel knows owners of tables
/// (Linux 5.12) it is `nft` that owns it: it reads from us, so that it ends when we do, and the
/// table with it. Any thread.
public final class NftTable implements AutoCloseable {
  private static final long PATIENCE_SECONDS = 5;

  /// What `nft` answers to a question that it needs no kernel for: what was asked before is done.
  private static final String QUESTION = "describe tcp dport";

  private static final String ANSWER = "payload expression";

  private final String name;
  private final Optional<Process> owner;

  /// What came of an attempt.
  public sealed interface Attempt {
    /// The rules hold.
    record Done(NftTable table) implements Attempt {}

    /// There are none.
    ///
    /// @param reason as `nft` says it
    record Refused(String reason) implements Attempt {}
  }

  private NftTable(String name, Optional<Process> owner) {
    this.name = name;
    this.owner = owner;
  }

  /// Takes away what a run left that could not do so itself.
  ///
  /// @param name with its family, as `inet vexor`
  /// @return false when that run is still active
  public static boolean removeRemains(String name) {
    return run("delete table " + name).isEmpty() || !run("list table " + name).isEmpty();
  }

  /// Makes the table, all at once or not at all.
  ///
  /// @param name with its family, as `inet vexor`
  /// @param rules each with `%s` for the table's name
  /// @throws IllegalStateException when there is no `nft`
  public static Attempt open(String name, List<String> rules) {
    String all = rules.stream().map(each -> each.formatted(name)).collect(Collectors.joining("; "));
    Optional<NftTable> owned = owned(name, all);
    if (owned.isPresent()) {
      return new Attempt.Done(owned.get());
    }
    String refusal = run("add table " + name + "; " + all);
    return refusal.isEmpty()
        ? new Attempt.Done(new NftTable(name, Optional.empty()))
        : new Attempt.Refused(refusal);
  }

  private static Optional<NftTable> owned(String name, String rules) {
    Process process = start("-i");
    try {
      Writer input = process.outputWriter();
      input.write("add table " + name + " { flags owner; }; " + rules + "\n" + QUESTION + "\n");
      input.flush();
      BufferedReader output = process.inputReader();
      boolean refused = false;
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        refused |= line.contains("Error:");
        if (line.contains(ANSWER)) {
          if (refused) {
            break;
          }
          return Optional.of(new NftTable(name, Optional.of(process)));
        }
      }
    } catch (IOException _) {
      // It ended: a build without the interactive mode.
    }
    end(process);
    return Optional.empty();
  }

  private static Process start(String... options) {
    try {
      var command = new ArrayList<>(List.of("nft"));
      command.addAll(List.of(options));
      return new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new IllegalStateException("cannot run nft: install nftables", e);
    }
  }

  /// Runs commands.
  ///
  /// @return the first line of what is wrong; empty when all is well
  private static String run(String commands) {
    CommandResult result = CommandResult.nft(commands);
    return result.succeeded() ? "" : result.reason();
  }

  /// Is told when the table goes though nobody closed it.
  public void onLoss(Runnable task) {
    owner.ifPresent(
        process -> {
          var _ = process.onExit().thenRun(task);
        });
  }

  private static void end(Process process) {
    try {
      process.outputWriter().close();
    } catch (IOException _) {
      // Gone already.
    }
    try {
      if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        var _ = process.destroyForcibly().waitFor();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    owner.ifPresentOrElse(NftTable::end, () -> run("delete table " + name));
  }
}
