package org.vexor.serve.simulation;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.solana.transaction.AddressLookup;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;
import org.vexor.turbine.shredder.Shredder;

/// A block of a [ScriptedChain], with its shreds.
///
/// @param parentSlot the slot of the parent block, after any change of parent
/// @param lastEntry the hash of the block's last entry
/// @param lastRoot the Merkle root of the block's last FEC set
/// @param transactions in block order, without those that a change of parent voids
/// @param isValid false if the leader aborted the block, or if it has a transaction of an unknown
///   version, which the node cannot parse
record ScriptedBlock(
    BlockRef ref,
    long parentSlot,
    Hash lastEntry,
    Hash lastRoot,
    List<byte[]> shreds,
    List<Signature> transactions,
    boolean isValid) {

  /// How a transaction refers to [ScriptedChain#WATCHED]. It is encoded in the signature.
  enum Reference {
    NONE,
    LOOKUP_TABLE,
    STATIC_KEY;

    static Reference of(Signature signature) {
      return values()[signature.bytes()[0]];
    }
  }

  /// Returns a stand-in for the parent of a chain's first block.
  static ScriptedBlock root(long slot) {
    return new ScriptedBlock(
        new BlockRef(slot, Hash.ZERO), 0, Hash.ZERO, Hash.ZERO, List.of(), List.of(), true);
  }

  /// Builds one block. Its first batch has a transaction that does not use the watched account,
  /// followed by those that load it from a lookup table. The transaction of the second batch lists
  /// it as a static key.
  static final class Builder {
    private static final int VOIDED_VERSION = 2;

    private final long slot;
    private final int version;
    private final Keypair leader;
    private final ScriptedBlock parent;
    private final List<byte[]> shreds = new ArrayList<>();
    private final ShredOutput output =
        (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));

    /// The number of transactions that use a lookup table.
    int tableUses = 1;

    boolean isReadable = true;
    Optional<FinalCertificate> certificate = Optional.empty();

    /// The block on which the leader builds before it switches to the real parent.
    Optional<ScriptedBlock> firstParent = Optional.empty();

    /// Starts a block.
    ///
    /// @param version 0 for a finalized block, 1 for any other; it makes their signatures differ
    Builder(long slot, int version, Keypair leader, ScriptedBlock parent) {
      this.slot = slot;
      this.version = version;
      this.leader = leader;
      this.parent = parent;
    }

    ScriptedBlock build() {
      var shredder =
          new BlockShredder(new Ed25519Signer(leader)::sign, ScriptedChain.SHRED_VERSION);
      ScriptedBlock base = firstParent.orElse(parent);
      shredder.begin(slot, header(base), base.lastRoot().bytes(), output);
      List<Transaction> transactions = firstBatch();
      if (firstParent.isPresent()) {
        // One voided transaction recurs after the change of parent, and one does not.
        var voided =
            List.of(transaction(Reference.LOOKUP_TABLE, VOIDED_VERSION, 0), transactions.get(1));
        shredder.entries(List.of(new EntryChain(base.lastEntry()).record(1, voided)), output);
        shredder.update(
            new BlockComponent.UpdateParent(parent.ref().slot(), parent.ref().id()), output);
      }
      var entries = new EntryChain(parent.lastEntry());
      shredder.entries(List.of(entries.record(1, List.copyOf(transactions))), output);
      transactions.add(transaction(Reference.STATIC_KEY, version, 0));
      shredder.entries(List.of(entries.record(1, List.of(transactions.getLast()))), output);
      var footer =
          new BlockComponent.Footer(
              Hash.ZERO, 0, "simulation", certificate, Optional.empty(), Optional.empty());
      Hash id = shredder.end(footer, entries.tick(1), output);
      return block(id, entries, shredder.lastRoot(), transactions, isReadable);
    }

    /// Builds a block that its leader aborts after the first batch. As in Agave's
    /// `finish_prev_slot`, it ends with an empty batch.
    ScriptedBlock buildAborted() {
      var shredder = new Shredder(new Ed25519Signer(leader)::sign, ScriptedChain.SHRED_VERSION);
      shredder.startSlot(slot, parent.ref().slot(), parent.lastRoot().bytes());
      var entries = new EntryChain(parent.lastEntry());
      List<Transaction> transactions = firstBatch();
      byte[] header = header(parent).serialize();
      byte[] batch = EntryBatches.serialize(List.of(entries.record(1, transactions)));
      shredder.shred(header, 0, header.length, 0, false, output);
      shredder.shred(batch, 0, batch.length, 0, false, output);
      shredder.shred(new byte[Long.BYTES], 0, Long.BYTES, Integer.MAX_VALUE, true, output);
      return block(Hash.ZERO, entries, shredder.lastRoot(), transactions, false);
    }

    /// Builds a block of Tower consensus, which has no markers.
    ScriptedBlock buildTower() {
      var shredder = new Shredder(new Ed25519Signer(leader)::sign, ScriptedChain.SHRED_VERSION);
      shredder.startSlot(slot, parent.ref().slot(), parent.lastRoot().bytes());
      var entries = new EntryChain(parent.lastEntry());
      List<Transaction> transactions = firstBatch();
      byte[] batch =
          EntryBatches.serialize(List.of(entries.record(1, transactions), entries.tick(1)));
      shredder.shred(batch, 0, batch.length, Integer.MAX_VALUE, true, output);
      return block(Hash.of(shredder.lastRoot()), entries, shredder.lastRoot(), transactions, true);
    }

    private ScriptedBlock block(
        Hash id, EntryChain entries, byte[] root, List<Transaction> transactions, boolean isValid) {
      return new ScriptedBlock(
          new BlockRef(slot, id),
          parent.ref().slot(),
          entries.current(),
          Hash.of(root),
          shreds,
          transactions.stream().map(transaction -> transaction.signatures().getFirst()).toList(),
          isValid);
    }

    private static BlockComponent.Header header(ScriptedBlock parent) {
      return new BlockComponent.Header(parent.ref().slot(), parent.ref().id());
    }

    private List<Transaction> firstBatch() {
      List<Transaction> batch = new ArrayList<>(List.of(transaction(Reference.NONE, version, 0)));
      for (int i = 0; i < tableUses; i++) {
        batch.add(transaction(Reference.LOOKUP_TABLE, version, i));
      }
      return batch;
    }

    private Transaction transaction(Reference reference, int blockVersion, int number) {
      ByteBuffer signature =
          ByteBuffer.allocate(Signature.LENGTH)
              .put((byte) reference.ordinal())
              .putLong(slot)
              .putInt(blockVersion)
              .putInt(number);
      boolean usesTable = reference == Reference.LOOKUP_TABLE;
      boolean listsKey = reference == Reference.STATIC_KEY;
      Pubkey payer = leader.publicKey();
      var lookup =
          new AddressLookup(
              ScriptedChain.tableAddress(slot), Octets.of(new byte[1]), Octets.of(new byte[0]));
      return new Transaction(
          List.of(Signature.of(signature.array())),
          new Message(
              usesTable ? 0 : TransactionView.LEGACY,
              // The number of signers is the first byte of a legacy message, where 0x82 reads as
              // the prefix of the unknown message version 2.
              listsKey && !isReadable ? 0x82 : 1,
              0,
              0,
              listsKey ? List.of(payer, ScriptedChain.WATCHED) : List.of(payer),
              Hash.ZERO,
              List.of(),
              usesTable ? List.of(lookup) : List.of(),
              TransactionConfig.NONE));
    }
  }
}
