package org.vexor.localnet;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.vexor.localnet.votes.AdaptiveTimeout;
import org.vexor.localnet.votes.ValidatorSet;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.cluster.GenesisHash;
import org.vexor.solana.cluster.LeaderSchedule;
import org.vexor.solana.cluster.ShredVersion;
import org.vexor.solana.cluster.StakedLeader;
import org.vexor.solana.crypto.Keypair;

/// The validators, stakes and leader schedule of a localnet, derived from a seed. Thread-safe.
public final class Cluster {
  private static final long LAMPORTS_PER_SOL = 1_000_000_000L;

  /// Stakes range from one to this many million SOL, so that leaders get different shares of slots.
  private static final int MAX_STAKE_MILLION_SOL = 10;

  /// Gives vote accounts their own random stream, so that a seed's identities stay the same.
  private static final long VOTE_ACCOUNT_SEED_SALT = 0x766f7465;

  private final List<Member> members;
  private final Map<Pubkey, Integer> numbers = new HashMap<>();
  private final LeaderSchedule schedule;
  private final long seed;
  private List<Transfers.Account> payers = List.of();
  private final Hash genesis;
  private final int shredVersion;

  /// A validator.
  ///
  /// @param number its index, from 0
  /// @param identity its identity keypair, which is also the authorized voter
  /// @param lamports its stake
  /// @param voteAccount its vote account
  public record Member(int number, Keypair identity, long lamports, Pubkey voteAccount) {}

  /// Generates the cluster for a seed.
  ///
  /// @param creationMs part of the genesis hash, as on a real cluster, so that a node can tell the
  ///   blocks of two runs apart
  Cluster(int nodes, long seed, long creationMs) {
    this.seed = seed;
    SplittableRandom random = new SplittableRandom(seed);
    SplittableRandom voteAccounts = new SplittableRandom(seed ^ VOTE_ACCOUNT_SEED_SALT);
    List<Member> generated = new ArrayList<>();
    List<StakedLeader> stakes = new ArrayList<>();
    for (int number = 0; number < nodes; number++) {
      Keypair identity = keypair(random);
      long lamports = random.nextInt(1, MAX_STAKE_MILLION_SOL + 1) * 1_000_000L * LAMPORTS_PER_SOL;
      generated.add(new Member(number, identity, lamports, keypair(voteAccounts).publicKey()));
      numbers.put(identity.publicKey(), number);
      stakes.add(new StakedLeader(identity.publicKey(), identity.publicKey(), lamports));
    }
    members = List.copyOf(generated);
    Epochs epochs = Epochs.PUBLIC_CLUSTERS;
    schedule = LeaderSchedule.compute(0, stakes, 0, Math.toIntExact(epochs.slots(0)));
    byte[] name = "vexor localnet".getBytes(StandardCharsets.US_ASCII);
    genesis =
        GenesisHash.of(
            ByteBuffer.allocate(name.length + 2 * Long.BYTES)
                .put(name)
                .putLong(seed)
                .putLong(creationMs)
                .array());
    shredVersion = ShredVersion.of(genesis);
  }

  static Keypair keypair(SplittableRandom random) {
    byte[] secret = new byte[Keypair.SEED_LENGTH];
    random.nextBytes(secret);
    return Keypair.fromSeed(secret);
  }

  public List<Member> members() {
    return members;
  }

  /// Returns the accounts that make transfers. They are created lazily, since key generation is
  /// slow.
  synchronized List<Transfers.Account> payers() {
    if (payers.isEmpty()) {
      payers = Transfers.accounts(seed);
    }
    return payers;
  }

  /// Returns the leader schedule of the first epoch.
  public LeaderSchedule schedule() {
    return schedule;
  }

  /// Returns the index of a slot's leader.
  int leaderOf(long slot) {
    Pubkey leader =
        schedule
            .leader(slot)
            .orElseThrow(() -> new IllegalArgumentException("slot " + slot + " has no leader"));
    Integer number = numbers.get(leader);
    if (number == null) {
      throw new IllegalStateException(
          "the leader of slot " + slot + " is not a localnet node: " + leader);
    }
    return number;
  }

  /// Returns the members as an Alpenglow validator set.
  ///
  /// @param genesisBlock the initial root
  ValidatorSet validatorSet(BlockRef genesisBlock, AdaptiveTimeout adaptiveTimeout) {
    return new ValidatorSet(
        members.stream()
            .map(
                member ->
                    new ValidatorSet.Member(
                        member.identity(), member.voteAccount(), member.lamports()))
            .toList(),
        shredVersion,
        genesisBlock,
        adaptiveTimeout);
  }

  /// Returns the index of a member, or empty for an external node.
  public Optional<Integer> numberOf(Pubkey identity) {
    return Optional.ofNullable(numbers.get(identity));
  }

  /// Returns the genesis hash, which starts the PoH chain.
  public Hash genesis() {
    return genesis;
  }

  /// Returns the shred version derived from the genesis hash.
  public int shredVersion() {
    return shredVersion;
  }
}
