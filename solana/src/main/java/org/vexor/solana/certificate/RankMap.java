package org.vexor.solana.certificate;

import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsPublicKey;
import org.vexor.solana.bls.KeySum;

/// Who votes in an epoch, in the order by which certificates name them. Safe for all threads.
public final class RankMap {
  private static final int MOST = 0xffff;
  private static final int MOST_ADMITTED = 2_000;

  private final long epoch;
  private final List<RankedValidator> validators;
  private final Map<Pubkey, Integer> ranks = new HashMap<>();
  private final long totalStake;
  private final GroupedKeys keys;
  private final KeySum all;

  private RankMap(long epoch, List<RankedValidator> validators) {
    if (validators.isEmpty() || validators.size() > MOST) {
      throw new IllegalArgumentException(
          "invalid rank map size: " + validators.size() + " validators");
    }
    this.epoch = epoch;
    this.validators = List.copyOf(validators);
    long total = 0;
    for (RankedValidator each : validators) {
      if (ranks.put(each.identity(), ranks.size()) != null) {
        throw new IllegalArgumentException("identity " + each.identity() + " has two ranks");
      }
      total = Math.addExact(total, each.stake());
    }
    totalStake = total;
    keys = new GroupedKeys(this.validators);
    var everybody = new BitSet(this.validators.size());
    everybody.set(0, this.validators.size());
    all = keys.sum(everybody);
  }

  /// Of validators in the order of their ranks, as an RPC node tells them.
  ///
  /// @throws IllegalArgumentException when there are none, more than 65,535, or an identity repeats
  public static RankMap ordered(long epoch, List<RankedValidator> validators) {
    return new RankMap(epoch, validators);
  }

  /// Ranks them as the cluster does: the 2,000 with the most stake, without those who have no more
  /// than the first one cut off (SIMD-357), by stake, then by key; all whose key or identity
  /// another of them has too are left out.
  ///
  /// @param validators who can pay for the epoch; their keys' possession was proved
  /// @throws IllegalArgumentException when nobody is left
  public static RankMap rank(long epoch, Collection<RankedValidator> validators) {
    long floor =
        validators.stream()
            .map(RankedValidator::stake)
            .sorted(Comparator.reverseOrder())
            .skip(MOST_ADMITTED)
            .findFirst()
            .orElse(0L);
    List<RankedValidator> admitted =
        validators.stream().filter(each -> each.stake() > floor).toList();
    Map<BlsPublicKey, Long> keys = count(admitted, RankedValidator::key);
    Map<Pubkey, Long> identities = count(admitted, RankedValidator::identity);
    return new RankMap(
        epoch,
        admitted.stream()
            .filter(each -> keys.getOrDefault(each.key(), 0L) == 1)
            .filter(each -> identities.getOrDefault(each.identity(), 0L) == 1)
            .sorted(
                Comparator.comparingLong(RankedValidator::stake)
                    .reversed()
                    .thenComparing(RankedValidator::key))
            .toList());
  }

  private static <K> Map<K, Long> count(
      Collection<RankedValidator> validators, Function<RankedValidator, K> by) {
    return validators.stream().collect(Collectors.groupingBy(by, Collectors.counting()));
  }

  /// For whose slots it holds.
  public long epoch() {
    return epoch;
  }

  /// By rank.
  public List<RankedValidator> validators() {
    return validators;
  }

  /// In lamports.
  public long totalStake() {
    return totalStake;
  }

  /// The rank of a node; empty when it does not vote.
  public OptionalInt rankOf(Pubkey identity) {
    Integer rank = ranks.get(identity);
    return rank == null ? OptionalInt.empty() : OptionalInt.of(rank);
  }

  /// Lamports of these ranks together.
  ///
  /// @throws IndexOutOfBoundsException when one is not in the map
  public long stakeOf(BitSet members) {
    return members.stream().mapToLong(rank -> validators.get(rank).stake()).sum();
  }

  /// The key that a sum of these ranks' signatures is checked with. Adds up at most half of all
  /// keys: if more have signed, it takes the others off the sum of all.
  ///
  /// @return empty when there is none
  /// @throws IndexOutOfBoundsException when one is not in the map
  public Optional<BlsPublicKey> keyOf(BitSet members) {
    if (members.cardinality() <= validators.size() / 2) {
      return keys.sum(members).key();
    }
    var absent = new BitSet(validators.size());
    absent.set(0, validators.size());
    absent.andNot(members);
    return all.without(keys.sum(absent)).key();
  }
}
