package org.vexor.node.cli.run;

import org.vexor.runtime.NodeConfig;
import picocli.CommandLine.Option;

/// The options that enable additional, CPU-intensive verification of blocks.
final class CheckOptions {
  @Option(
      names = "--check-transactions",
      description = "Verify the signatures of all transactions (about 47 us of CPU each)")
  private boolean checkTransactions;

  @Option(
      names = "--check-poh",
      description =
          "Verify proof of history (PoH) of Tower blocks, about 1 s each; Alpenglow blocks are always verified")
  private boolean checkPoh;

  void configure(NodeConfig.Builder node) {
    node.checkTransactions(checkTransactions).checkPoh(checkPoh);
  }
}
