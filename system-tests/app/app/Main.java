package app;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.vexor.runtime.FinalizedTransactions;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.tpu.ClusterSender;

/// Sends a transfer to a localnet, and waits until an embedded node has finalized it. Arguments:
/// ENTRYPOINT RPC_URL LEDGER_DIRECTORY.
public final class Main {
  public static void main(String[] arguments) throws Exception {
    Set<Signature> finalized = ConcurrentHashMap.newKeySet();
    var isFollowing = new AtomicBoolean();
    var transactions =
        new FinalizedTransactions(
                (view, _) -> finalized.addAll(Transaction.of(view).signatures()),
                gap -> IO.println(gap.describe()))
            .onBlockEnd(_ -> isFollowing.set(true));
    NodeConfig config =
        NodeConfig.builder()
            .entrypoint(arguments[0])
            .rpc(arguments[1])
            .tvuBind("127.0.0.1:0")
            .ledger(Path.of(arguments[2]))
            .service(transactions)
            .build();
    var payer = TransactionSigner.of(Keypair.generate());
    try (var _ = VexorNode.start(config);
        var cluster = ClusterSender.connect(arguments[1])) {
      cluster.rpc().client().call("requestAirdrop", payer.pubkey().toString(), 1_000_000_000);
      await("the airdrop", () -> cluster.rpc().balance(payer.pubkey()) > 0);
      await("a finalized block", isFollowing::get);
      var message =
          new MessageBuilder(payer.pubkey())
              .add(
                  SystemProgram.transfer(payer.pubkey(), Keypair.generate().publicKey(), 1_000_000))
              .buildLegacy(cluster.rpc().latestBlockhash().blockhash());
      Transaction transfer = Transaction.sign(message, List.of(payer));
      IO.println(cluster.sendAndConfirm(transfer).get());
      await("the transfer", () -> finalized.containsAll(transfer.signatures()));
    }
  }

  private static void await(String subject, Callable<Boolean> condition) throws Exception {
    for (int attempt = 0; !condition.call(); attempt++) {
      if (attempt == 600) {
        throw new TimeoutException("timed out waiting for " + subject);
      }
      Thread.sleep(100);
    }
  }
}
