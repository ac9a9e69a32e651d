package org.vexor.examples;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.tpu.ClusterSender;
import org.vexor.tpu.history.TransactionOutcome.Expired;
import org.vexor.tpu.history.TransactionOutcome.Failed;
import org.vexor.tpu.history.TransactionOutcome.Rejected;
import org.vexor.tpu.history.TransactionOutcome.Succeeded;
import org.vexor.tpu.history.TransactionOutcome.Unknown;

/// Sends a transfer to the leaders.
public final class SendTransfer {
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 3) {
      System.err.println("usage: SendTransfer RPC_URL_OR_CLUSTER PAYER_KEYPAIR RECIPIENT");
      System.exit(2);
    }
    var payer = TransactionSigner.of(KeypairFile.read(Path.of(arguments[1])));
    var to = Pubkey.fromBase58(arguments[2]);
    try (var cluster = ClusterSender.connect(arguments[0])) {
      Hash blockhash = cluster.rpc().latestBlockhash().blockhash();
      var message =
          new MessageBuilder(payer.pubkey())
              .add(SystemProgram.transfer(payer.pubkey(), to, 1_000_000))
              .buildLegacy(blockhash);
      var outcome = cluster.sendAndConfirm(Transaction.sign(message, List.of(payer))).join();
      System.out.println(
          switch (outcome) {
            case Succeeded succeeded -> "succeeded in slot " + succeeded.slot();
            case Failed failed -> "failed in slot " + failed.slot() + ": " + failed.error();
            case Expired expired -> "expired, so it is safe to sign again: " + expired.reason();
            case Rejected rejected -> "not sent: " + rejected.reason();
            case Unknown unknown -> "may still land, so do not sign again: " + unknown.reason();
          });
    }
  }
}
