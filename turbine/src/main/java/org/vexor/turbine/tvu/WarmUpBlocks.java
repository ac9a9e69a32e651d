package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;

/// Creates the input of the [WarmUp]: Alpenglow blocks with transactions.
final class WarmUpBlocks {
  static final int SHRED_VERSION = 1;
  static final Keypair LEADER = Keypair.fromSeed(new byte[Keypair.SEED_LENGTH]);

  /// A batch has an entry with each number of transactions up to this, and fills an FEC set.
  private static final int MAX_ENTRY_TRANSACTIONS = 9;

  private WarmUpBlocks() {}

  /// Returns the shreds of consecutive blocks, shuffled within each FEC set.
  static List<MemorySegment> shreds(int blocks, int batchesPerBlock, RandomGenerator random) {
    List<MemorySegment> shreds = new ArrayList<>();
    ShredOutput output =
        (bytes, offset, length) ->
            shreds.add(MemorySegment.ofArray(Arrays.copyOfRange(bytes, offset, offset + length)));
    var shredder = new BlockShredder(new Ed25519Signer(LEADER)::sign, SHRED_VERSION);
    var chain = new EntryChain(Hash.ZERO);
    Transaction transaction = transaction();
    Hash parent = Hash.ZERO;
    byte[] root = new byte[ShredLayout.ROOT_BYTES];
    for (long slot = 1; slot <= blocks; slot++) {
      shredder.begin(slot, new BlockComponent.Header(slot - 1, parent), root, output);
      for (int batch = 0; batch < batchesPerBlock; batch++) {
        List<Entry> entries = new ArrayList<>();
        for (int size = 1; size <= MAX_ENTRY_TRANSACTIONS; size++) {
          entries.add(chain.record(1, Collections.nCopies(size, transaction)));
        }
        shredder.entries(entries, output);
      }
      parent =
          shredder.end(new BlockComponent.Footer(Hash.ZERO, 0, "warm-up"), chain.tick(1), output);
      root = shredder.lastRoot();
    }
    int setShreds = 2 * ShredLayout.SET_SHREDS;
    for (int first = 0; first < shreds.size(); first += setShreds) {
      Collections.shuffle(shreds.subList(first, first + setShreds), random);
    }
    return shreds;
  }

  private static Transaction transaction() {
    var instruction = new CompiledInstruction(1, Octets.of((byte) 0), Octets.of(new byte[500]));
    return new Transaction(
        List.of(Signature.of(new byte[Signature.LENGTH])),
        new Message(
            TransactionView.LEGACY,
            1,
            0,
            1,
            List.of(LEADER.publicKey(), Pubkey.ZERO),
            Hash.ZERO,
            List.of(instruction),
            List.of(),
            TransactionConfig.NONE));
  }
}
