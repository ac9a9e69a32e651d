package org.vexor.examples;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.vexor.runtime.EarlyTransaction;
import org.vexor.runtime.EarlyTransactions;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.filter.InstructionFilter;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.ComputeBudgetProgram;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.WellKnownPrograms;
import org.vexor.tpu.landing.SendOptions;

/// Repeats the first SOL transfer of each transaction of the followed wallets, up to 0.001 SOL.
public final class CopyBot {
  /// A transaction can arrive again after a retraction.
  private static final SequencedSet<Signature> SEEN = new LinkedHashSet<>();

  public static void main(String[] arguments) throws Exception {
    if (arguments.length != 4) {
      System.err.println("usage: CopyBot ENTRYPOINT RPC_URL PAYER_KEYPAIR WALLETS_FILE");
      System.exit(2);
    }
    var payer = TransactionSigner.of(KeypairFile.read(Path.of(arguments[2])));
    var wallets = Files.readAllLines(Path.of(arguments[3])).stream().map(Pubkey::fromBase58);
    byte[] discriminator = {2, 0, 0, 0};
    var transfer = InstructionFilter.of(WellKnownPrograms.SYSTEM).withBytes(0, discriminator);
    var filter = TransactionFilter.builder().signerInclude(wallets.toList());
    filter.instruction(transfer.withDataSize(12));
    var bot = new EarlyTransactions(filter.build(), t -> copy(t, payer), IO::println, IO::println);
    var config = NodeConfig.builder().entrypoint(arguments[0]).rpc(arguments[1]).service(bot);
    config.sender(SendOptions.DEFAULT.withMaxRetries(0));
    config.tvuBind("127.0.0.1:0"); // on a public cluster, keep the default
    try (VexorNode node = VexorNode.start(config.build())) {
      node.termination().join(); // throws if the node fails
    }
  }

  private static void copy(EarlyTransaction trigger, TransactionSigner payer) {
    var transfer = trigger.matchedInstructions().getFirst();
    var to = transfer.account(1); // empty if it is in a lookup table that is not known yet
    if (to.isEmpty() || trigger.age().toMillis() > 1_000 || !SEEN.add(trigger.signature())) {
      IO.println("skipped " + trigger.signature());
      return;
    } else if (SEEN.size() > 100_000) {
      SEEN.removeFirst();
    }
    long lamports = Math.clamp(transfer.data().getLong(4), 0, 1_000_000);
    var reference = Pubkey.of(trigger.signature().bytes(), 0); // makes each answer unique
    var message =
        new MessageBuilder(payer.pubkey())
            .add(ComputeBudgetProgram.setComputeUnitLimit(1_000))
            .add(ComputeBudgetProgram.setComputeUnitPrice(1_000_000))
            .add(SystemProgram.transfer(payer.pubkey(), to.get(), lamports, reference))
            .buildLegacy(trigger.node().recentBlockhash());
    var outcome = trigger.node().sender().sendAndConfirm(Transaction.sign(message, List.of(payer)));
    long reactionUs = (System.nanoTime() - trigger.receivedNs()) / 1_000;
    long slot = trigger.slot();
    var _ = outcome.thenAccept(o -> IO.println("slot " + slot + ", " + reactionUs + " us: " + o));
  }
}
