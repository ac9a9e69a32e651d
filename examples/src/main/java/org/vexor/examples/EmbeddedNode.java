package org.vexor.examples;

import java.nio.file.Path;
import org.vexor.runtime.FinalizedTransactions;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.solana.transaction.Transaction;

/// Follows a cluster and prints its finalized transactions: ENTRYPOINT RPC_URL LEDGER_DIRECTORY.
public final class EmbeddedNode {
  public static void main(String[] arguments) throws Exception {
    var printer =
        new FinalizedTransactions(
            (view, slot) -> IO.println("slot " + slot + " " + Transaction.of(view).signatures()),
            gap -> IO.println(gap.describe()));
    NodeConfig config =
        NodeConfig.builder()
            .entrypoint(arguments[0])
            .rpc(arguments[1])
            .tvuBind("127.0.0.1:0") // on a public cluster, keep the default
            .ledger(Path.of(arguments[2]))
            .service(printer)
            .build();
    try (VexorNode node = VexorNode.start(config)) {
      node.termination().join(); // throws if the node fails
    }
  }
}
