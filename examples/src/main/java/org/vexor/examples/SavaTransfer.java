package org.vexor.examples;

import java.io.IOException;
import java.nio.file.Path;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.tpu.ClusterSender;
import software.sava.core.tx.Transaction;

/// Builds and signs a transfer with sava and sends it with Vexor.
public final class SavaTransfer {
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 3) {
      System.err.println("usage: SavaTransfer RPC_URL_OR_CLUSTER PAYER_KEYPAIR RECIPIENT");
      System.exit(2);
    }
    var payer = Sava.signer(KeypairFile.read(Path.of(arguments[1])));
    var transfer =
        SystemProgram.transfer(
            Sava.key(payer.publicKey()), Pubkey.fromBase58(arguments[2]), 1_000_000);
    var transaction = Transaction.createTx(payer.publicKey(), Sava.instruction(transfer));
    try (var cluster = ClusterSender.connect(arguments[0])) {
      transaction.sign(cluster.rpc().latestBlockhash().blockhash().bytes(), payer);
      var outcome = cluster.sendAndConfirm(transaction.serialized()).join();
      System.out.println(transaction.getBase58Id() + " " + outcome);
    }
  }
}
