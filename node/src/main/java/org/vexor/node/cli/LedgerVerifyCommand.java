package org.vexor.node.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.vexor.turbine.store.StoreContent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `vexor ledger verify`.
@Command(
    name = "verify",
    description = {
      "Verify the checksum of every stored shred.",
      "Example: vexor ledger verify ledger"
    },
    exitCodeList = {"2:The ledger is damaged"},
    mixinStandardHelpOptions = true)
final class LedgerVerifyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "Ledger directory")
  private Path folder;

  @Override
  public Integer call() throws UserException {
    StoreContent content = LedgerCommand.open(folder);
    StoreContent.Check check;
    try {
      check = content.verify();
    } catch (IOException e) {
      throw LedgerCommand.unreadable(folder, e);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf("%,d shreds intact, %,d bytes damaged%n", check.shreds(), check.damaged());
    out.flush();
    PrintWriter err = spec.commandLine().getErr();
    check.faults().forEach(fault -> err.println("vexor: " + fault));
    err.flush();
    return check.faults().isEmpty() ? 0 : 2;
  }
}
