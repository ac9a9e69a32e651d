package org.vexor.node.cli;

import org.vexor.runtime.NodeConfig;
import picocli.CommandLine.Option;

/// What a node finds out about its blocks, beyond what is free.
final class CheckOptions {
  @Option(
      names = "--check-transactions",
      description =
          "also check the signatures of all transactions (some 47 us each: a seventh of a core at"
              + " 3,000 transactions a second)")
  private boolean checkTransactions;

  @Option(
      names = "--check-poh",
      description =
          "also check the hash chain of Tower blocks (about a second each); that of Alpenglow blocks always is")
  private boolean checkPoh;

  void configure(NodeConfig.Builder node) {
    node.checkTransactions(checkTransactions).checkPoh(checkPoh);
  }
}
