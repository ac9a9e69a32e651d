package org.vexor.serve.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Signers;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlsAggregate;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.AddressLookup;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.transaction.WellKnownPrograms;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;

/// The blocks that a simulated cluster produces, with skipped slots and equivocation, and the
/// responses of its RPC node. Immutable once built.
final class ScriptedChain {
  static final int SHRED_VERSION = 7;

  /// The chain starts 30 slots before an epoch boundary, so that every run crosses one.
  static final long FIRST_SLOT = 8_192 - 30;

  static final long LAST_SLOT = FIRST_SLOT + 110;

  /// The account that the subscribers' filters select. Every lookup table contains it.
  static final Pubkey WATCHED = key(4).publicKey();

  private static final int SLOTS_PER_TABLE = 4;
  private static final JsonMapper JSON = new JsonMapper();

  /// A block with its shreds, and what consumers should receive for it.
  ///
  /// @param parentSlot the slot of the parent block; the slots between that one and this block's
  ///   are skipped
  /// @param lastEntry the hash of the block's last entry
  /// @param lastRoot the Merkle root of the block's last FEC set
  /// @param watched the transactions that list [#WATCHED] or load it from a lookup table
  /// @param firstBatch the block's first entry batch, serialized
  /// @param isReadable false if the block has a transaction of an unknown version, which the node
  ///   cannot parse
  @SuppressWarnings("ArrayRecordComponent") // never modified or compared
  record Block(
      BlockRef ref,
      long parentSlot,
      Hash lastEntry,
      Hash lastRoot,
      List<byte[]> shreds,
      List<Signature> transactions,
      List<Signature> watched,
      byte[] firstBatch,
      boolean isReadable) {}

  /// The finalized chain.
  final NavigableMap<Long, Block> blocks = new TreeMap<>();

  /// Blocks that leaders signed and validators did not finalize.
  final Map<Long, Block> losingBlocks = new HashMap<>();

  /// A block that its leader sends long before its slot.
  final Block prematureBlock;

  private final Epochs epochs;
  private final long unreadableSlot;
  private final List<Keypair> leaders = List.of(key(1), key(2), key(3));

  /// Builds the chain.
  ///
  /// @param variant the random seed; it also selects the epoch length, and whether one block is
  ///   unreadable
  ScriptedChain(int variant) {
    var random = new SplittableRandom(variant);
    epochs = new Epochs(variant % 2 == 0 ? 32 : 4_096, false);
    unreadableSlot = variant % 4 == 1 ? FIRST_SLOT + 20 + variant : -1;
    Block parent =
        new Block(
            new BlockRef(FIRST_SLOT - 1, Hash.ZERO),
            0,
            Hash.ZERO,
            Hash.ZERO,
            List.of(),
            List.of(),
            List.of(),
            new byte[0],
            true);
    for (long slot = FIRST_SLOT; slot <= LAST_SLOT; slot++) {
      // Skipped slots, equivocation and missing certificates occur only away from both ends.
      boolean allowsIrregularities = slot > FIRST_SLOT + 8 && slot < LAST_SLOT - 8;
      if (allowsIrregularities && random.nextInt(6) == 0) {
        losingBlocks.put(slot, block(slot, parent, false, 1));
      }
      if (!allowsIrregularities || random.nextInt(losingBlocks.containsKey(slot) ? 2 : 12) != 0) {
        parent = block(slot, parent, !allowsIrregularities || slot % 7 != 0, 0);
        blocks.put(slot, parent);
      }
    }
    prematureBlock = block(LAST_SLOT + 2_000, parent, false, 1);
  }

  /// Returns a deterministic keypair for this number.
  static Keypair key(int number) {
    return Keypair.fromSeed(ByteBuffer.allocate(32).putInt(number).array());
  }

  private static Signature signature(long slot, int blockVariant, int index) {
    return Signature.of(
        ByteBuffer.allocate(Signature.LENGTH)
            .putLong(slot)
            .putInt(blockVariant)
            .putInt(index)
            .array());
  }

  private Keypair leader(long slot) {
    return leaders.get((int) (slot / 4 % leaders.size()));
  }

  /// The BLS key of the only voting validator in the epoch of `slot`. Each epoch has a different
  /// key.
  private BlsSecretKey voterKey(long slot) {
    return BlsSecretKey.generate(ByteBuffer.allocate(32).putLong(epochs.epoch(slot)).array());
  }

  /// Builds and shreds a block with three transactions.
  ///
  /// @param blockVariant 0 for a finalized block, 1 for any other; it makes their signatures differ
  private Block block(long slot, Block parent, boolean hasParentCertificate, int blockVariant) {
    List<byte[]> shreds = new ArrayList<>();
    ShredOutput output =
        (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
    var shredder = new BlockShredder(new Ed25519Signer(leader(slot))::sign, SHRED_VERSION);
    var entries = new EntryChain(parent.lastEntry());
    Pubkey payer = leader(slot).publicKey();
    var lookup =
        new AddressLookup(
            tableAddress(slot / SLOTS_PER_TABLE), Octets.of(new byte[1]), Octets.of(new byte[0]));
    List<Transaction> transactions =
        List.of(
            transaction(signature(slot, blockVariant, 0), 1, List.of(payer), List.of()),
            transaction(signature(slot, blockVariant, 1), 1, List.of(payer), List.of(lookup)),
            transaction(
                signature(slot, blockVariant, 2),
                // This count is the first byte of the message, where 0x82 reads as the prefix of
                // the unknown message version 2.
                slot == unreadableSlot ? 0x82 : 1,
                List.of(payer, WATCHED),
                List.of()));
    List<Signature> signatures =
        transactions.stream().map(transaction -> transaction.signatures().getFirst()).toList();
    List<Entry> firstBatch = List.of(entries.record(1, transactions.subList(0, 2)));
    shredder.begin(
        slot,
        new BlockComponent.Header(parent.ref().slot(), parent.ref().id()),
        parent.lastRoot().bytes(),
        output);
    shredder.entries(firstBatch, output);
    shredder.entries(List.of(entries.record(1, transactions.subList(2, 3))), output);
    Optional<FinalCertificate> parentCertificate =
        hasParentCertificate ? Optional.of(certificate(parent.ref())) : Optional.empty();
    Hash id =
        shredder.end(
            new BlockComponent.Footer(
                Hash.ZERO, 0, "simulation", parentCertificate, Optional.empty(), Optional.empty()),
            entries.tick(1),
            output);
    return new Block(
        new BlockRef(slot, id),
        parent.ref().slot(),
        entries.current(),
        Hash.of(shredder.lastRoot()),
        shreds,
        signatures,
        signatures.subList(1, 3),
        EntryBatches.serialize(firstBatch),
        slot != unreadableSlot);
  }

  private static Transaction transaction(
      Signature signature,
      int requiredSignatures,
      List<Pubkey> accounts,
      List<AddressLookup> lookups) {
    return new Transaction(
        List.of(signature),
        new Message(
            lookups.isEmpty() ? TransactionView.LEGACY : 0,
            requiredSignatures,
            0,
            0,
            accounts,
            Hash.ZERO,
            List.of(),
            lookups,
            TransactionConfig.NONE));
  }

  /// The address of the lookup table with this number. Each table is used by [#SLOTS_PER_TABLE]
  /// consecutive slots, and is created one slot before the first of them.
  private static Pubkey tableAddress(long number) {
    return Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putLong(number).array());
  }

  /// Responds to `getMultipleAccounts` for lookup tables, as an RPC node at `currentSlot` would.
  JsonNode lookupTableAccounts(JsonNode parameters, long currentSlot) {
    // A lookup table account: 56 bytes of metadata, followed by the addresses.
    byte[] data =
        ByteBuffer.allocate(56 + Pubkey.LENGTH).put((byte) 1).put(56, WATCHED.bytes()).array();
    var result = JSON.createObjectNode();
    result.putObject("context").put("slot", currentSlot);
    var accounts = result.putArray("value");
    for (JsonNode key : parameters.path(0)) {
      long number = ByteBuffer.wrap(Pubkey.fromBase58(key.asText()).bytes()).getLong();
      if (number == 0 || number * SLOTS_PER_TABLE - 1 > currentSlot) {
        accounts.addNull();
      } else {
        accounts
            .addObject()
            .put("owner", WellKnownPrograms.ADDRESS_LOOKUP_TABLE.toString())
            .putArray("data")
            .add(Base64.getEncoder().encodeToString(data));
      }
    }
    return result;
  }

  private FinalCertificate certificate(BlockRef block) {
    BlsSignature vote =
        voterKey(block.slot())
            .sign(Vote.of(VoteKind.NOTARIZE, block.slot(), block.id()).payload(SHRED_VERSION));
    return new FinalCertificate(
        block.slot(),
        block.id(),
        new BlsAggregate(
            Octets.of(vote.compressed()),
            Octets.of(Signers.of(BitSet.valueOf(new byte[] {1})).bytes())),
        Optional.empty());
  }

  List<Keypair> validators() {
    return leaders;
  }

  /// Responds to an RPC request as Agave 4.5 does when the cluster is at `currentSlot`.
  JsonNode call(String method, JsonNode parameters, long currentSlot) throws RpcException {
    long slot = parameters.path(0).asLong();
    if (epochs.epoch(slot) > epochs.epoch(currentSlot) + 1) {
      return JSON.nullNode();
    }
    String firstIdentity = leaders.getFirst().publicKey().toString();
    Object result =
        switch (method) {
          case "getSlot" -> currentSlot;
          case "getEpochSchedule" -> Map.of("slotsPerEpoch", epochs.slotsPerEpoch());
          case "getAgGenesisCert" -> Map.of("block", Map.of("slot", 0));
          case "getLeaderSchedule" ->
              LongStream.range(0, epochs.slotsPerEpoch())
                  .boxed()
                  .collect(Collectors.groupingBy(index -> leader(slot + index).publicKey()));
          case "getVoteAccounts" ->
              Map.of(
                  "delinquent",
                  List.of(),
                  "current",
                  leaders.stream()
                      .map(
                          key ->
                              Map.of(
                                  "nodePubkey",
                                  key.publicKey().toString(),
                                  "activatedStake",
                                  1_000_000_000_000L))
                      .toList());
          case "getVatActiveSetRankMap" ->
              Map.of(
                  "epoch",
                  epochs.epoch(slot),
                  "validators",
                  List.of(
                      Map.of(
                          "rank",
                          0,
                          "votePubkey",
                          firstIdentity,
                          "nodePubkey",
                          firstIdentity,
                          "blsPubkeyCompressed",
                          voterKey(slot).publicKey().toString(),
                          "stake",
                          1)));
          default -> throw new RpcException("Method not found", RpcException.METHOD_NOT_FOUND);
        };
    return JSON.valueToTree(result);
  }
}
