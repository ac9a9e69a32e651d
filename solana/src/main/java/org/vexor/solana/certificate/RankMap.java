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
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsPublicKey;
import org.vexor.solana.bls.KeySum;

/// An epoch's validator set in rank order, which certificate bitmaps index. Immutable.
@API(status = API.Status.STABLE)
public final class RankMap {
  private static final int MAX_VALIDATORS = 0xffff;
  private static final int MAX_ADMITTED = 2_000;

  private final long epoch;
  private final List<RankedValidator> validators;
  private final Map<Pubkey, Integer> ranks = new HashMap<>();
  private final long totalStake;
  private final GroupedKeys keys;
  private final KeySum totalKey;

  private RankMap(long epoch, List<RankedValidator> validators) {
    if (validators.isEmpty() || validators.size() > MAX_VALIDATORS) {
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
    var allRanks = new BitSet(this.validators.size());
    allRanks.set(0, this.validators.size());
    totalKey = keys.sum(allRanks);
  }

  /// Creates a map from validators that are already in rank order, as returned by RPC.
  ///
  /// @throws IllegalArgumentException if there are none or more than 65,535, or an identity repeats
  public static RankMap ordered(long epoch, List<RankedValidator> validators) {
    return new RankMap(epoch, validators);
  }

  /// Ranks validators as the cluster does (SIMD-357). It admits the 2,000 with the most stake,
  /// except those tied with the first one excluded, and drops all that share a key or identity. The
  /// order is by stake, then by key.
  ///
  /// @param validators those that can pay for the epoch, with verified proofs of possession
  /// @throws IllegalArgumentException if none remain
  public static RankMap rank(long epoch, Collection<RankedValidator> validators) {
    long floor =
        validators.stream()
            .map(RankedValidator::stake)
            .sorted(Comparator.reverseOrder())
            .skip(MAX_ADMITTED)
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

  /// Returns the epoch.
  public long epoch() {
    return epoch;
  }

  /// Returns the validators in rank order.
  public List<RankedValidator> validators() {
    return validators;
  }

  /// Returns the total stake in lamports.
  public long totalStake() {
    return totalStake;
  }

  /// Returns a node's rank, or empty if it is not in the set.
  public OptionalInt rankOf(Pubkey identity) {
    Integer rank = ranks.get(identity);
    return rank == null ? OptionalInt.empty() : OptionalInt.of(rank);
  }

  /// Returns the total stake of a set of ranks, in lamports.
  ///
  /// @throws IndexOutOfBoundsException if a rank is out of range
  public long stakeOf(BitSet members) {
    return members.stream().mapToLong(rank -> validators.get(rank).stake()).sum();
  }

  /// Returns the aggregate key of a set of ranks. If they are the majority, it subtracts the others
  /// from the total, so it never adds more than half the keys.
  ///
  /// @return empty for an empty set
  /// @throws IndexOutOfBoundsException if a rank is out of range
  public Optional<BlsPublicKey> keyOf(BitSet members) {
    if (members.cardinality() <= validators.size() / 2) {
      return keys.sum(members).key();
    }
    var absent = new BitSet(validators.size());
    absent.set(0, validators.size());
    absent.andNot(members);
    return totalKey.without(keys.sum(absent)).key();
  }
}
