package org.vexor.bench.tvu;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.vexor.bench.turbine.SyntheticSlots;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;

/// Consecutive Alpenglow blocks of about mainnet's size, shredded in advance and kept off the heap.
final class ShredPool {
  private static final int BATCHES = 31;
  private static final int ENTRIES = 10;

  /// An FEC set for each batch, the header, the footer and the tick.
  static final int BLOCK_SHREDS = (BATCHES + 3) * 2 * ShredLayout.SET_SHREDS;

  private final MemorySegment memory;
  private final int[] lengths;
  private int count;

  ShredPool(Arena arena, int blocks) {
    lengths = new int[blocks * BLOCK_SHREDS];
    memory = arena.allocate((long) lengths.length * ShredLayout.MAX_SHRED_BYTES);
    var shredder =
        new BlockShredder(
            new Ed25519Signer(SyntheticSlots.leader())::sign, SyntheticSlots.SHRED_VERSION);
    var chain = new EntryChain(Hash.ZERO);
    List<Transaction> transactions = Collections.nCopies(4, transaction());
    var footer =
        new BlockComponent.Footer(
            Hash.ZERO, 0, "bench", Optional.empty(), Optional.empty(), Optional.empty());
    Hash parent = Hash.ZERO;
    byte[] root = new byte[ShredLayout.ROOT_BYTES];
    for (long slot = SyntheticSlots.FIRST_SLOT; slot < SyntheticSlots.FIRST_SLOT + blocks; slot++) {
      shredder.begin(slot, new BlockComponent.Header(slot - 1, parent), root, this::add);
      for (int batch = 0; batch < BATCHES; batch++) {
        shredder.entries(
            Stream.generate(() -> chain.record(1, transactions)).limit(ENTRIES).toList(),
            this::add);
      }
      parent = shredder.end(footer, chain.tick(1), this::add);
      root = shredder.lastRoot();
    }
    shuffleSets();
  }

  /// About 750 bytes. Its signature is not valid; by default the node checks only the leader's.
  private static Transaction transaction() {
    var instruction = new CompiledInstruction(1, Octets.of((byte) 0), Octets.of(new byte[570]));
    return new Transaction(
        List.of(Signature.of(new byte[Signature.LENGTH])),
        new Message(
            TransactionView.LEGACY,
            1,
            0,
            1,
            List.of(SyntheticSlots.leader().publicKey(), Pubkey.ZERO),
            Hash.ZERO,
            List.of(instruction),
            List.of(),
            TransactionConfig.NONE));
  }

  private void add(byte[] bytes, int offset, int length) {
    MemorySegment.copy(bytes, offset, memory, JAVA_BYTE, offset(count), length);
    lengths[count++] = length;
  }

  /// Turbine mixes data and coding shreds, so the node has to recover every set.
  private void shuffleSets() {
    var random = new SplittableRandom(1);
    MemorySegment spare = MemorySegment.ofArray(new byte[ShredLayout.MAX_SHRED_BYTES]);
    for (int i = 0; i < count; i++) {
      int other = i - random.nextInt(i % (2 * ShredLayout.SET_SHREDS) + 1);
      int length = copy(i, spare, 0);
      lengths[i] = copy(other, memory, offset(i));
      MemorySegment.copy(spare, 0, memory, offset(other), length);
      lengths[other] = length;
    }
  }

  /// Copies a shred and returns its length.
  int copy(int index, MemorySegment to, long at) {
    MemorySegment.copy(memory, offset(index), to, at, lengths[index]);
    return lengths[index];
  }

  private static long offset(int index) {
    return (long) index * ShredLayout.MAX_SHRED_BYTES;
  }
}
