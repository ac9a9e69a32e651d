package org.vexor.node.cli.run;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.Shredder;

/// Creates the data shreds of small blocks, each with one transfer and one FEC set.
final class TowerBlocks {
  static final Keypair LEADER = Keypair.fromSeed(new byte[32]);

  private TowerBlocks() {}

  /// A valid block of [#LEADER].
  static List<byte[]> valid(long slot) {
    return signedBy(LEADER, slot);
  }

  static List<byte[]> signedBy(Keypair leader, long slot) {
    var chain = new EntryChain(Hash.ZERO);
    return shred(leader, slot, List.of(chain.record(1, List.of(transfer())), chain.tick(1)));
  }

  /// A block of [#LEADER] whose second entry does not follow from the first.
  static List<byte[]> withInvalidPoh(long slot) {
    Entry first = new EntryChain(Hash.ZERO).record(1, List.of(transfer()));
    return shred(LEADER, slot, List.of(first, new EntryChain(Hash.ZERO).tick(1)));
  }

  /// A block of [#LEADER] whose batch claims an entry, but ends after the count.
  static List<byte[]> unreadable(long slot) {
    return shred(LEADER, slot, new byte[] {1, 0, 0, 0, 0, 0, 0, 0});
  }

  static Transaction transfer() {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), LEADER.publicKey(), 1))
            .buildLegacy(Hash.ZERO),
        List.of(payer));
  }

  private static List<byte[]> shred(Keypair leader, long slot, List<Entry> entries) {
    return shred(leader, slot, EntryBatches.serialize(entries));
  }

  private static List<byte[]> shred(Keypair leader, long slot, byte[] batch) {
    List<byte[]> shreds = new ArrayList<>();
    var shredder = new Shredder(new Ed25519Signer(leader)::sign, RunningNode.SHRED_VERSION);
    shredder.startSlot(slot, slot - 1, new byte[32]);
    shredder.shred(
        batch,
        0,
        batch.length,
        /* referenceTick= */ 1,
        /* lastInSlot= */ true,
        (bytes, offset, length) -> {
          if (length == ShredLayout.DATA_SHRED_BYTES) {
            shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
          }
        });
    return shreds;
  }
}
