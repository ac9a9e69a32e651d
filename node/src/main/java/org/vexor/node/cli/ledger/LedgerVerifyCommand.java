package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.vexor.base.text.UserFile;
import org.vexor.node.process.Progress;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.SuspectSlots;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor ledger verify`: checks a ledger for damage, and optionally requests its repair.
@Command(
    name = "verify",
    description = {
      "Verify all checksums, Merkle proofs and finalized block IDs.",
      "Example: vexor ledger verify ledger",
      "Example: vexor ledger verify --repair ledger"
    },
    exitCodeList = {"2:The ledger is damaged"})
final class LedgerVerifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "Ledger directory")
  private Path directory;

  @Option(
      names = "--repair",
      description =
          "Request that the node that uses this ledger fetch the damaged blocks from peers:"
              + " now if it is running, or else at its next start")
  private boolean repairRequested;

  @Override
  public Integer call() throws ConfigException {
    StoreContent content = LedgerCommand.open(directory);
    StoreContent.Check result;
    try (var progress = Progress.of("bytes verified", content.bytes())) {
      result = content.verify(progress::add);
    } catch (IOException e) {
      throw LedgerCommand.ioFailure(directory, e);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%,d shreds intact, %,d bytes damaged%n", result.shreds(), result.damaged());
    out.flush();
    PrintWriter err = spec.commandLine().getErr();
    result.faults().forEach(problem -> err.println("vexor: " + problem));
    if (!result.damagedSlots().isEmpty()) {
      err.println(
          "vexor: "
              + (repairRequested
                  ? requestRepair(result)
                  : "add --repair to fetch the damaged blocks from peers"));
    }
    err.flush();
    return result.faults().isEmpty() ? 0 : 2;
  }

  /// Records the damaged slots in the ledger directory for the node to repair, and returns the
  /// message to print.
  private String requestRepair(StoreContent.Check result) throws ConfigException {
    try {
      SuspectSlots.request(directory, result.damagedSlots());
    } catch (IOException e) {
      throw new ConfigException(
          "cannot request a repair in %s: %s; run this command as the node's user"
              .formatted(directory, UserFile.reason(e)),
          e);
    }
    return "requested that the node repair the damaged blocks; verify again in a few minutes";
  }
}
