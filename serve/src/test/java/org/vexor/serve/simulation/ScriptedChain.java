package org.vexor.serve.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Signers;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlsAggregate;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.WellKnownPrograms;

/// The blocks that a simulated cluster produces, and the responses of its RPC node. Immutable once
/// built.
final class ScriptedChain {
  static final int SHRED_VERSION = 7;

  /// The chain starts 30 slots before an epoch boundary, so that every run crosses one.
  static final long FIRST_SLOT = 23 * 4_096 - 30;

  static final long LAST_SLOT = FIRST_SLOT + 130;

  /// The account that the subscribers' filters select. Every lookup table contains it.
  static final Pubkey WATCHED = key(4).publicKey();

  static final int SLOTS_PER_TABLE = 4;
  private static final Map<Integer, ScriptedChain> IRREGULAR_CHAINS = new ConcurrentHashMap<>();
  private static final Map<Integer, ScriptedChain> TOWER_CHAINS = new ConcurrentHashMap<>();
  private static final JsonMapper JSON = new JsonMapper();

  /// The finalized chain.
  final NavigableMap<Long, ScriptedBlock> blocks = new TreeMap<>();

  /// Blocks that leaders signed and validators did not finalize: dead forks, aborted blocks, and
  /// the other blocks of equivocating leaders.
  final NavigableMap<Long, ScriptedBlock> losingBlocks = new TreeMap<>();

  private final Epochs epochs;
  private final List<Keypair> leaders = List.of(key(1), key(2), key(3));

  private boolean isTower;

  private ScriptedChain(int slotsPerEpoch) {
    epochs = new Epochs(slotsPerEpoch, false);
  }

  /// Returns a chain with skipped slots, dead forks, aborted blocks, changes of parent,
  /// equivocation and a block that its leader sends long before its slot.
  ///
  /// @param variant the random seed; it also selects the epoch length, and whether one block is
  ///   unreadable
  static ScriptedChain irregular(int variant) {
    return IRREGULAR_CHAINS.computeIfAbsent(variant, ScriptedChain::buildIrregular);
  }

  private static ScriptedChain buildIrregular(int variant) {
    var chain = new ScriptedChain(variant % 2 == 0 ? 32 : 4_096);
    var random = new SplittableRandom(variant);
    long unreadableSlot = variant % 4 == 1 ? FIRST_SLOT + 20 + variant : -1;
    for (long slot = FIRST_SLOT; slot <= LAST_SLOT; slot++) {
      // Irregularities occur only away from both ends.
      boolean mayBeIrregular = slot > FIRST_SLOT + 8 && slot < LAST_SLOT - 8;
      boolean hasLosingBlock = mayBeIrregular && random.nextInt(5) == 0;
      boolean isSkipped = mayBeIrregular && random.nextInt(hasLosingBlock ? 2 : 12) == 0;
      if (hasLosingBlock) {
        ScriptedBlock.Builder losing = chain.builder(slot, 1);
        chain.losingBlocks.put(
            slot, isSkipped && random.nextBoolean() ? losing.buildAborted() : losing.build());
      }
      if (!isSkipped) {
        ScriptedBlock.Builder block = chain.builder(slot, 0);
        block.isReadable = slot != unreadableSlot;
        block.firstParent = chain.deadFork(slot - 1);
        if (!mayBeIrregular || slot % 7 != 0) {
          block.certificate = Optional.of(chain.certificate(chain.tip().ref()));
        }
        chain.blocks.put(slot, block.build());
      }
    }
    chain.losingBlocks.put(LAST_SLOT + 2_000, chain.builder(LAST_SLOT + 2_000, 1).build());
    return chain;
  }

  /// Returns a chain of Tower consensus with skipped slots, dead forks and a block that its leader
  /// sends long before its slot. The first block of some forks reaches no node.
  static ScriptedChain tower(int variant) {
    return TOWER_CHAINS.computeIfAbsent(variant, ScriptedChain::buildTower);
  }

  private static ScriptedChain buildTower(int variant) {
    var chain = new ScriptedChain(4_096);
    chain.isTower = true;
    var random = new SplittableRandom(variant);
    for (long slot = FIRST_SLOT; slot <= LAST_SLOT; slot++) {
      if (slot > FIRST_SLOT + 8 && slot < LAST_SLOT - 16 && random.nextInt(20) == 0) {
        boolean isFork = random.nextInt(3) > 0;
        ScriptedBlock parent = chain.tip();
        long firstSentSlot = slot + random.nextInt(2);
        for (long end = slot + random.nextInt(1, 9); slot < end; slot++) {
          parent = new ScriptedBlock.Builder(slot, 1, chain.leader(slot), parent).buildTower();
          if (isFork && slot >= firstSentSlot) {
            chain.losingBlocks.put(slot, parent);
          }
        }
      }
      chain.blocks.put(slot, chain.builder(slot, 0).buildTower());
    }
    chain.losingBlocks.put(LAST_SLOT + 2_000, chain.builder(LAST_SLOT + 2_000, 1).buildTower());
    return chain;
  }

  /// Builds a chain with one block in each slot.
  ///
  /// @param tableUses the number of transactions that use a new lookup table in its first block
  static ScriptedChain regular(int tableUses) {
    var chain = new ScriptedChain(4_096);
    for (long slot = FIRST_SLOT; slot <= LAST_SLOT; slot++) {
      ScriptedBlock.Builder block = chain.builder(slot, 0);
      block.tableUses = slot % SLOTS_PER_TABLE == 0 ? tableUses : 1;
      block.certificate = Optional.of(chain.certificate(chain.tip().ref()));
      chain.blocks.put(slot, block.build());
    }
    return chain;
  }

  private ScriptedBlock tip() {
    return blocks.isEmpty() ? ScriptedBlock.root(FIRST_SLOT - 1) : blocks.lastEntry().getValue();
  }

  private ScriptedBlock.Builder builder(long slot, int version) {
    return new ScriptedBlock.Builder(slot, version, leader(slot), tip());
  }

  /// The complete block of a slot that the chain skips, if there is one.
  Optional<ScriptedBlock> deadFork(long slot) {
    return Optional.ofNullable(losingBlocks.get(slot))
        .filter(block -> block.isValid() && !blocks.containsKey(slot));
  }

  /// The block that its leader sends long before its slot. Only an irregular chain has one.
  ScriptedBlock prematureBlock() {
    return losingBlocks.lastEntry().getValue();
  }

  /// Returns a deterministic keypair for this number.
  static Keypair key(int number) {
    return Keypair.fromSeed(ByteBuffer.allocate(32).putInt(number).array());
  }

  private Keypair leader(long slot) {
    return leaders.get((int) (slot / 4 % leaders.size()));
  }

  /// The BLS key of the only voting validator in the epoch of `slot`. Each epoch has a different
  /// key.
  private BlsSecretKey voterKey(long slot) {
    return BlsSecretKey.generate(ByteBuffer.allocate(32).putLong(epochs.epoch(slot)).array());
  }

  /// The address of the lookup table that a slot uses. Each table is used by [#SLOTS_PER_TABLE]
  /// consecutive slots, and is created one slot before the first of them.
  static Pubkey tableAddress(long slot) {
    return Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putLong(slot / SLOTS_PER_TABLE).array());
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
          case "getAgGenesisCert" -> isTower ? JSON.nullNode() : Map.of("block", Map.of("slot", 0));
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
