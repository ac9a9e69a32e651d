package org.vexor.serve.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.BlsAggregate;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.solana.entry.NotarReward;
import org.vexor.solana.entry.SkipReward;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.store.ChainEntry;

/// A block for tests, as data shreds, with one entry batch for each list of transactions.
///
/// @param chainEntry the block's entry in the finalized chain
/// @param signatures the signatures of the transactions in order, without those that an
///   `UpdateParent` marker retracts
public record TestBlock(ChainEntry.Block chainEntry, List<byte[]> shreds, List<String> signatures) {
  static final int SHRED_VERSION = 7;
  static final Keypair PAYER = Keypair.fromSeed(new byte[32]);

  /// A block with two batches of one transfer each.
  public static TestBlock of(long slot, long parent) {
    return of(slot, parent, List.of(), transfers(2 * slot, 2 * slot + 1));
  }

  /// A block with the given batches.
  ///
  /// @param voided batches that come first and are retracted by an `UpdateParent` marker; empty for
  ///   a block without that marker
  public static TestBlock of(
      long slot, long parent, List<List<Transaction>> voided, List<List<Transaction>> batches) {
    return ofEntries(slot, parent, voided, batches.stream().map(List::of).toList());
  }

  /// A block whose parent is the previous slot, with one batch of these entries.
  static TestBlock withOneBatch(long slot, List<List<Transaction>> entries) {
    return ofEntries(slot, slot - 1, List.of(), List.of(entries));
  }

  private static TestBlock ofEntries(
      long slot,
      long parent,
      List<List<Transaction>> voided,
      List<List<List<Transaction>>> batches) {
    List<byte[]> shreds = new ArrayList<>();
    ShredSink sink = dataShredsTo(shreds);
    var shredder = new BlockShredder(new Ed25519Signer(PAYER)::sign, SHRED_VERSION);
    shredder.begin(
        slot,
        new BlockComponent.Header(voided.isEmpty() ? parent : slot - 1, Hash.ZERO),
        new byte[32],
        sink::accept);
    var voidedChain = new EntryChain(Hash.ZERO);
    voided.forEach(batch -> shredder.entries(List.of(voidedChain.record(1, batch)), sink::accept));
    if (!voided.isEmpty()) {
      shredder.update(new UpdateParent(parent, Hash.ZERO), sink::accept);
    }
    var chain = new EntryChain(Hash.ZERO);
    for (List<List<Transaction>> batch : batches) {
      shredder.entries(batch.stream().map(entry -> chain.record(1, entry)).toList(), sink::accept);
    }
    var votes =
        new BlsAggregate(
            Octets.of(new byte[BlsAggregate.COMPRESSED_BYTES]), Octets.of(new byte[] {0, 1, 0, 1}));
    var footer =
        new Footer(
            Hash.ZERO,
            5_000_000_000L,
            "vexor",
            Optional.of(new FinalCertificate(parent, Hash.ZERO, votes, Optional.of(votes))),
            Optional.of(new SkipReward(1, votes)),
            Optional.of(new NotarReward(2, Hash.ZERO, votes)));
    Hash id = shredder.end(footer, chain.tick(1), sink::accept);
    return new TestBlock(
        new ChainEntry.Block(new BlockRef(slot, id), parent),
        shreds,
        batches.stream()
            .flatMap(List::stream)
            .flatMap(List::stream)
            .map(each -> each.signatures().getFirst().toString())
            .toList());
  }

  /// The data shreds of a block that its leader aborts after one transfer.
  public static List<byte[]> aborted(long slot, long parent) {
    List<byte[]> shreds = new ArrayList<>();
    ShredSink sink = dataShredsTo(shreds);
    var shredder = new BlockShredder(new Ed25519Signer(PAYER)::sign, SHRED_VERSION);
    shredder.begin(slot, new BlockComponent.Header(parent, Hash.ZERO), new byte[32], sink::accept);
    shredder.entries(
        List.of(new EntryChain(Hash.ZERO).record(1, transfers(slot).getFirst())), sink::accept);
    shredder.abort(sink::accept);
    return shreds;
  }

  private static ShredSink dataShredsTo(List<byte[]> shreds) {
    return (bytes, offset, length) -> {
      if (length == ShredLayout.DATA_SHRED_BYTES) {
        shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
      }
    };
  }

  /// A block whose parent is the previous slot, with `batchCount` batches that each hold
  /// `transactionsPerBatch` copies of one transfer.
  public static TestBlock large(long slot, int batchCount, int transactionsPerBatch) {
    Transaction transfer = transfers(slot).getFirst().getFirst();
    return of(
        slot,
        slot - 1,
        List.of(),
        Collections.nCopies(batchCount, Collections.nCopies(transactionsPerBatch, transfer)));
  }

  /// One batch for each amount, with a single transfer of that amount to `key(amount)`.
  public static List<List<Transaction>> transfers(long... amounts) {
    return Arrays.stream(amounts)
        .mapToObj(
            amount ->
                List.of(
                    Transaction.sign(
                        transfer(key(amount), amount).buildLegacy(Hash.ZERO),
                        List.of(TransactionSigner.of(PAYER)))))
        .toList();
  }

  /// A transfer to the first account of a lookup table.
  static Transaction transferVia(AddressTable table) {
    return Transaction.sign(
        transfer(table.addresses().getFirst(), 1).addLookupTable(table).buildV0(Hash.ZERO),
        List.of(TransactionSigner.of(PAYER)));
  }

  private static MessageBuilder transfer(Pubkey to, long amount) {
    return new MessageBuilder(PAYER.publicKey())
        .add(SystemProgram.transfer(PAYER.publicKey(), to, amount));
  }

  /// Returns a distinct, non-zero account address for each number.
  public static Pubkey key(long number) {
    return Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putLong(number).put((byte) 1).array());
  }
}
