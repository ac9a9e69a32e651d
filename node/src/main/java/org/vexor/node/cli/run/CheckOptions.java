package org.vexor.node.cli.run;

import org.vexor.runtime.NodeConfig;
import picocli.CommandLine.Option;

/// The options that enable additional, CPU-intensive verification of blocks.
final class CheckOptions {
  @Option(
      names = "--check-transactions",
      description =
          "Verify the signatures of all transactions, which takes about 47 microseconds of"
              + " CPU time each")
  private boolean checkTransactions;

  @Option(
      names = "--check-poh",
      description =
          "Verify the proof of history (PoH) of blocks under Tower consensus, which takes"
              + " about 1 s per block. Under Alpenglow consensus, PoH is always verified")
  private boolean checkPoh;

  void configure(NodeConfig.Builder node) {
    node.checkTransactions(checkTransactions).checkPoh(checkPoh);
  }
}
