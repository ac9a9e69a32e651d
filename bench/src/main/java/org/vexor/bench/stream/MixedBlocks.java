package org.vexor.bench.stream;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.vexor.bench.mainnet.TransactionMix;
import org.vexor.bench.turbine.SyntheticSlots;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.Transaction;
import org.vexor.turbine.shredder.BlockShredder;

/// Blocks with mainnet's transaction mix, the same in every run.
final class MixedBlocks {
  static final int TRANSACTIONS = 450;
  static final int SET_SHREDS = 64;
  private static final int SET_BYTES = 30_800;
  private static final int ENTRY_BYTES = 48;

  /// Data and coding shreds, one FEC set after another.
  final List<byte[]> shreds = new ArrayList<>();

  final List<Pubkey> feePayers = new ArrayList<>();

  private final BlockShredder shredder =
      new BlockShredder(
          new Ed25519Signer(SyntheticSlots.leader())::sign, SyntheticSlots.SHRED_VERSION);
  private final EntryChain chain = new EntryChain(Hash.ZERO);
  private final SplittableRandom random = new SplittableRandom(1);
  private Hash parentId = Hash.ZERO;
  private final boolean hasLongBatches;
  private final UnaryOperator<Transaction> signer;
  private long slot = SyntheticSlots.FIRST_SLOT;

  private MixedBlocks(boolean hasLongBatches, UnaryOperator<Transaction> signer) {
    this.signer = signer;
    this.hasLongBatches = hasLongBatches;
  }

  /// Blocks with one FEC set per batch.
  static MixedBlocks withShortBatches() {
    return new MixedBlocks(false, UnaryOperator.identity());
  }

  /// Blocks in which a third of the batches have two FEC sets, as on mainnet. They have no version
  /// 1 transactions, which Jito's ShredStream proxy cannot parse.
  static MixedBlocks withLongBatches() {
    return new MixedBlocks(true, UnaryOperator.identity());
  }

  /// Like [#withShortBatches], but `signer` replaces each transaction.
  static MixedBlocks signedBy(UnaryOperator<Transaction> signer) {
    return new MixedBlocks(false, signer);
  }

  /// Adds blocks with at least `count` shreds in total, and returns the next slot.
  long extend(int count) {
    for (int end = shreds.size() + count; shreds.size() < end; slot++) {
      shredder.begin(
          slot, new BlockComponent.Header(slot - 1, parentId), Hash.ZERO.bytes(), this::keep);
      List<Entry> batch = new ArrayList<>();
      int room = nextBatchBytes();
      for (int index = 0; index < TRANSACTIONS; index++) {
        Transaction transaction = signer.apply(nextTransaction(index));
        if (ENTRY_BYTES + transaction.lengthBytes() > room) {
          shredder.entries(batch, this::keep);
          batch.clear();
          room = nextBatchBytes();
        }
        room -= ENTRY_BYTES + transaction.lengthBytes();
        batch.add(chain.record(1, List.of(transaction)));
        feePayers.add(transaction.message().accounts().getFirst());
      }
      shredder.entries(batch, this::keep);
      parentId = shredder.end(new Footer(Hash.ZERO, 0, "bench"), chain.tick(1), this::keep);
    }
    return slot;
  }

  private int nextBatchBytes() {
    return hasLongBatches && random.nextInt(3) == 0 ? 2 * SET_BYTES : SET_BYTES;
  }

  private Transaction nextTransaction(int index) {
    Transaction transaction = TransactionMix.next(slot, index, random);
    return hasLongBatches && transaction.message().version() == 1
        ? nextTransaction(index)
        : transaction;
  }

  /// Mixes the data and coding shreds within each set, as turbine does, so that it needs recovery.
  void shuffleSets() {
    var order = new SplittableRandom(2);
    for (int first = 0; first < shreds.size(); first += SET_SHREDS) {
      Collections.shuffle(shreds.subList(first, first + SET_SHREDS), order);
    }
  }

  private void keep(byte[] bytes, int offset, int length) {
    shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
  }
}
