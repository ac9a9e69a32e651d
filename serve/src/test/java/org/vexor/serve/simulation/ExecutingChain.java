package org.vexor.serve.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;

/// A simulated chain whose leaders execute the transactions that reach them. It has skipped slots,
/// and dead blocks, on which no later block builds. It also responds to requests as an RPC node
/// would at any given slot.
final class ExecutingChain {
  /// The chain starts 30 slots before an epoch boundary, so that every run crosses one.
  static final long FIRST_SLOT = 8_192 - 30;

  /// The number of blocks for which a blockhash stays valid.
  static final int MAX_BLOCKHASH_AGE = 150;

  static final Epochs EPOCHS = new Epochs(128, false);
  static final List<Keypair> LEADERS =
      List.of(ScriptedChain.key(1), ScriptedChain.key(2), ScriptedChain.key(3));

  /// The durable nonce that each nonce account holds until it is used.
  static final Hash NONCE = Hash.of(ScriptedChain.key(4).publicKey().bytes());

  private static final JsonMapper JSON = new JsonMapper();

  /// The BLS key of the only voting validator.
  private static final BlsSecretKey VOTER = BlsSecretKey.generate(new byte[32]);

  /// A block of the chain, or a dead block.
  ///
  /// @param lastRoot the Merkle root of the block's last FEC set
  /// @param errors the execution error of each transaction; an empty string for success
  /// @param shreds the block's data shreds
  record Block(
      BlockRef ref,
      @Nullable Block parent,
      long height,
      boolean isDead,
      Hash blockhash,
      Hash lastRoot,
      Map<Signature, String> errors,
      List<byte[]> shreds) {
    long slot() {
      return ref.slot();
    }

    Stream<Block> ancestry() {
      return Stream.iterate(this, Objects::nonNull, Block::parent);
    }

    /// Returns the block that contains the transaction, among this block and its ancestors.
    Optional<Block> findBlockWith(Signature signature) {
      return ancestry().filter(block -> block.errors.containsKey(signature)).findFirst();
    }

    boolean isBlockhashValid(Hash recentBlockhash) {
      return ancestry()
          .takeWhile(block -> height - block.height <= MAX_BLOCKHASH_AGE)
          .anyMatch(block -> block.blockhash.equals(recentBlockhash));
    }
  }

  final NavigableMap<Long, Block> blocks = new TreeMap<>();

  /// The epoch of each leader schedule that [#call] has returned, in order.
  final List<Long> servedSchedules = new ArrayList<>();

  /// The Unix time of each block, in seconds.
  private final Map<Long, Long> blockTimes = new HashMap<>();

  private final Map<Pubkey, NonceUse> nonceUses = new HashMap<>();

  /// The only submitted transaction of a nonce account.
  ///
  /// @param cancelSlot the slot from which another transaction has used the nonce
  private record NonceUse(Signature signature, long cancelSlot) {}

  /// The block of the transactions that landed long before the simulation.
  final Block oldBlock =
      new Block(
          new BlockRef(FIRST_SLOT - 1_000, Hash.ZERO),
          null,
          -1_000,
          false,
          Hash.of(ScriptedChain.key(6).publicKey().bytes()),
          Hash.ZERO,
          new HashMap<>(),
          List.of());

  private final LongSupplier unixSeconds;
  private final RandomGenerator random;
  private final boolean hasShreds;
  private final int statusCacheBlocks;
  private Block tip =
      new Block(
          new BlockRef(FIRST_SLOT - 9, Hash.ZERO),
          oldBlock,
          0,
          false,
          Hash.ZERO,
          Hash.ZERO,
          Map.of(),
          List.of());

  /// @param hasShreds whether blocks are shredded, which takes most of a simulation's time
  /// @param statusCacheBlocks the blocks whose statuses an RPC node has without a search
  ExecutingChain(
      RandomGenerator random, boolean hasShreds, int statusCacheBlocks, LongSupplier unixSeconds) {
    this.statusCacheBlocks = statusCacheBlocks;
    this.unixSeconds = unixSeconds;
    this.hasShreds = hasShreds;
    this.random = random;
    blocks.put(tip.slot(), tip);
  }

  /// The newest block that is not dead.
  Block tip() {
    return tip;
  }

  /// Returns the nonce account of a transaction.
  static Pubkey nonceAccountOf(Signature signature) {
    return Pubkey.of(signature.bytes(), 0);
  }

  /// Creates the nonce account of a transaction, which another one uses in `cancelSlot`.
  void addNonce(Signature signature, long cancelSlot) {
    nonceUses.put(nonceAccountOf(signature), new NonceUse(signature, cancelSlot));
  }

  boolean isCancelled(Signature signature, long slot) {
    NonceUse use = nonceUses.get(nonceAccountOf(signature));
    return use != null && use.cancelSlot() <= slot;
  }

  static Keypair leader(long slot) {
    return LEADERS.get((int) (slot / 4 % LEADERS.size()));
  }

  /// Produces a block from the candidates that have a valid blockhash or use [#NONCE], and are not
  /// in the chain yet. Each transaction fails with a probability of one third, so that it can have
  /// different results on different forks.
  Block produce(long slot, boolean isDead, Collection<Transaction> candidates) {
    List<Transaction> included = new ArrayList<>();
    Map<Signature, String> errors = new HashMap<>();
    for (Transaction candidate : candidates) {
      Signature signature = candidate.signatures().getFirst();
      Hash recentBlockhash = candidate.message().recentBlockhash();
      if ((recentBlockhash.equals(NONCE)
              ? !isCancelled(signature, slot)
              : tip.isBlockhashValid(recentBlockhash))
          && tip.findBlockWith(signature).isEmpty()) {
        included.add(candidate);
        errors.put(signature, random.nextInt(3) == 0 ? "Failed" + slot : "");
      }
    }
    var entries = new EntryChain(tip.blockhash());
    List<Entry> records = included.isEmpty() ? List.of() : List.of(entries.record(1, included));
    // With Alpenglow's single hash, an empty dead block has the blockhash of an empty sibling. The
    // other dead blocks get a unique one: a run of n empty blocks would repeat a tick of n hashes.
    Entry tick = entries.tick(isDead && slot % 2 == 1 ? 1_000 + slot % 64 : 1);
    List<byte[]> shreds = new ArrayList<>();
    var shredder =
        new BlockShredder(new Ed25519Signer(leader(slot))::sign, ScriptedChain.SHRED_VERSION);
    Hash id = hasShreds ? shred(shredder, slot, records, tick, shreds) : entries.current();
    var block =
        new Block(
            new BlockRef(slot, id),
            tip,
            tip.height() + 1,
            isDead,
            entries.current(),
            hasShreds ? Hash.of(shredder.lastRoot()) : Hash.ZERO,
            errors,
            shreds);
    blocks.put(slot, block);
    blockTimes.put(slot, unixSeconds.getAsLong());
    tip = isDead ? tip : block;
    return block;
  }

  /// Adds the data shreds of a child of the tip to `shreds`, and returns its block ID.
  private Hash shred(
      BlockShredder shredder, long slot, List<Entry> records, Entry tick, List<byte[]> shreds) {
    ShredOutput output =
        (bytes, offset, length) -> {
          if (length == ShredLayout.DATA_SHRED_BYTES) {
            shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
          }
        };
    shredder.begin(
        slot,
        new BlockComponent.Header(tip.slot(), tip.ref().id()),
        tip.lastRoot().bytes(),
        output);
    if (!records.isEmpty()) {
      shredder.entries(records, output);
    }
    Optional<FinalCertificate> parentCertificate =
        slot % 3 == 0 && tip.height() > 0 ? Optional.of(certificate(tip.ref())) : Optional.empty();
    return shredder.end(
        new BlockComponent.Footer(
            Hash.ZERO, 0, "simulation", parentCertificate, Optional.empty(), Optional.empty()),
        tick,
        output);
  }

  private static FinalCertificate certificate(BlockRef block) {
    BlsSignature vote =
        VOTER.sign(
            Vote.of(VoteKind.NOTARIZE, block.slot(), block.id())
                .payload(ScriptedChain.SHRED_VERSION));
    return new FinalCertificate(
        block.slot(),
        block.id(),
        new BlsAggregate(
            Octets.of(vote.compressed()),
            Octets.of(Signers.of(BitSet.valueOf(new byte[] {1})).bytes())),
        Optional.empty());
  }

  Block newestBlock(long slot, boolean mayBeDead) {
    return blocks.headMap(slot, true).reversed().values().stream()
        .filter(block -> mayBeDead || !block.isDead())
        .findFirst()
        .orElse(blocks.firstEntry().getValue());
  }

  /// Responds to a JSON-RPC call as an RPC node that has replayed the blocks up to `replayedSlot`.
  /// A block is confirmed after two slots, and finalized after four.
  JsonNode call(String method, JsonNode params, long replayedSlot) throws RpcException {
    Block processed = newestBlock(replayedSlot, true);
    Block confirmed = newestBlock(replayedSlot - 2, false);
    long requestedSlot = params.path(0).asLong();
    if (EPOCHS.epoch(requestedSlot) > EPOCHS.epoch(replayedSlot) + 1) {
      return JSON.nullNode();
    }
    String firstIdentity = LEADERS.getFirst().publicKey().toString();
    return JSON.valueToTree(
        switch (method) {
          case "getSlot" ->
              params.path(0).path("commitment").asText().equals("finalized")
                  ? newestBlock(replayedSlot - 4, false).slot()
                  : processed.slot();
          case "getEpochInfo" ->
              Map.of("absoluteSlot", confirmed.slot(), "blockHeight", confirmed.height());
          case "getEpochSchedule" -> Map.of("slotsPerEpoch", EPOCHS.slotsPerEpoch());
          case "getAgGenesisCert" -> Map.of("block", Map.of("slot", 0));
          case "getRecentPerformanceSamples" ->
              List.of(Map.of("numSlots", 150, "samplePeriodSecs", 60));
          case "getLeaderSchedule" -> leaderSchedule(requestedSlot);
          case "getVoteAccounts" ->
              Map.of(
                  "delinquent",
                  List.of(),
                  "current",
                  List.of(Map.of("nodePubkey", firstIdentity, "activatedStake", 1)));
          case "getVatActiveSetRankMap" ->
              Map.of(
                  "epoch",
                  EPOCHS.epoch(requestedSlot),
                  "validators",
                  List.of(rankMapEntry(firstIdentity)));
          case "getClusterNodes" ->
              LEADERS.stream()
                  .map(
                      key -> Map.of("pubkey", key.publicKey().toString(), "tpuQuic", "127.0.0.1:1"))
                  .toList();
          case "isBlockhashValid" ->
              withContext(
                  confirmed, confirmed.isBlockhashValid(Hash.fromBase58(params.path(0).asText())));
          case "getAccountInfo" ->
              withContext(
                  confirmed,
                  Map.of(
                      "data",
                      List.of(
                          nonceAccount(Pubkey.fromBase58(params.path(0).asText()), confirmed))));
          case "getBlockTime" -> blockTimes.getOrDefault(requestedSlot, 0L);
          case "getFirstAvailableBlock" -> 0;
          case "getBalance" -> withContext(confirmed, 1);
          case "getSignatureStatuses" -> {
            ArrayNode statuses = JSON.createArrayNode();
            for (JsonNode signatureText : params.path(0)) {
              Signature signature = Signature.fromBase58(signatureText.asText());
              statuses.add(
                  processed
                      .findBlockWith(signature)
                      .filter(
                          block ->
                              params.path(1).path("searchTransactionHistory").asBoolean()
                                  || processed.height() - block.height() <= statusCacheBlocks)
                      .map(containingBlock -> status(signature, containingBlock, replayedSlot))
                      .orElse(JSON.nullNode()));
            }
            yield withContext(processed, statuses);
          }
          default -> throw new RpcException("Method not found", RpcException.METHOD_NOT_FOUND);
        });
  }

  boolean hasServedSchedule(long slot) {
    return servedSchedules.contains(EPOCHS.epoch(slot));
  }

  private Object leaderSchedule(long firstSlot) {
    servedSchedules.add(EPOCHS.epoch(firstSlot));
    return LongStream.range(0, EPOCHS.slotsPerEpoch())
        .boxed()
        .collect(Collectors.groupingBy(index -> leader(firstSlot + index).publicKey()));
  }

  private static Object rankMapEntry(String identity) {
    return JSON.createObjectNode()
        .put("rank", 0)
        .put("votePubkey", identity)
        .put("nodePubkey", identity)
        .put("blsPubkeyCompressed", VOTER.publicKey().toString())
        .put("stake", 1);
  }

  /// The data of an initialized nonce account in base64: 80 bytes, with the state at offset 4 and
  /// the nonce at offset 40.
  private String nonceAccount(Pubkey account, Block block) {
    Signature signature = Objects.requireNonNull(nonceUses.get(account)).signature();
    Hash nonce =
        isCancelled(signature, block.slot()) || block.findBlockWith(signature).isPresent()
            ? Hash.ZERO
            : NONCE;
    return Base64.getEncoder()
        .encodeToString(ByteBuffer.allocate(80).put(4, (byte) 1).put(40, nonce.bytes()).array());
  }

  private static JsonNode status(Signature signature, Block block, long replayedSlot) {
    long age = block.isDead() ? 0 : replayedSlot - block.slot();
    String error = block.errors().getOrDefault(signature, "");
    return JSON.createObjectNode()
        .put("slot", block.slot())
        .put("confirmationStatus", age >= 4 ? "finalized" : age >= 2 ? "confirmed" : "processed")
        .put("err", error.isEmpty() ? null : error);
  }

  private static Object withContext(Block block, Object value) {
    return Map.of("context", Map.of("slot", block.slot()), "value", value);
  }
}
