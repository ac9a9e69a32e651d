package org.vexor.node.cli.run;

import org.vexor.runtime.NodeConfig;
import picocli.CommandLine.Option;

/// The options that control the verification of shreds and blocks.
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

  @Option(
      names = "--allow-unverified-shreds",
      description =
          "Run without a leader schedule, so that anyone who reaches the node can inject blocks."
              + " With a schedule, shreds are always verified")
  private boolean allowUnverifiedShreds;

  void configure(NodeConfig.Builder node) {
    node.checkTransactions(checkTransactions)
        .checkPoh(checkPoh)
        .allowUnverifiedShreds(allowUnverifiedShreds);
  }
}
