package org.vexor.solana.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.random.ChaCha;
import org.vexor.solana.random.WeightedIndex;

/// The leader of each slot in a range, usually an epoch. Immutable.
@API(status = API.Status.STABLE)
public final class LeaderSchedule {
  private static final int NO_LEADER = 0;

  private final long firstSlot;
  private final int[] leaderOfSlot; // index into leaders
  private final List<Optional<Pubkey>> leaders; // preallocated, with the empty value first

  private LeaderSchedule(long firstSlot, int[] leaderOfSlot, List<Optional<Pubkey>> leaders) {
    this.firstSlot = firstSlot;
    this.leaderOfSlot = leaderOfSlot;
    this.leaders = leaders;
  }

  /// Computes the schedule of `epoch` as validators do (agave ledger/src/leader_schedule.rs).
  ///
  /// @param stakes the stakes at the start of the previous epoch; zero stakes are ignored
  /// @param slots the length of the epoch
  /// @throws IllegalArgumentException if there is no stake
  public static LeaderSchedule compute(
      long epoch, List<StakedLeader> stakes, long firstSlot, int slots) {
    return compute(epoch, stakes, firstSlot, slots, Epochs.LEADER_WINDOW_SLOTS);
  }

  static LeaderSchedule compute(
      long epoch, List<StakedLeader> stakes, long firstSlot, int slots, int window) {
    List<StakedLeader> sorted = new ArrayList<>(stakes);
    sorted.removeIf(staked -> staked.lamports() == 0);
    sorted.sort(
        Comparator.comparing(StakedLeader::lamports, Long::compareUnsigned)
            .thenComparing(StakedLeader::orderKey)
            .reversed());
    WeightedIndex index =
        WeightedIndex.of(sorted.stream().mapToLong(StakedLeader::lamports).toArray());
    byte[] seed = new byte[ChaCha.SEED_LENGTH];
    for (int i = 0; i < Long.BYTES; i++) {
      seed[i] = (byte) (epoch >>> (8 * i));
    }
    ChaCha random = ChaCha.chaCha20().seed(seed, 0);
    Builder builder = new Builder(firstSlot, slots);
    for (int slot = 0; slot < slots; slot += window) {
      Pubkey leader = sorted.get(index.sample(random)).identity();
      for (int i = slot; i < Math.min(slots, slot + window); i++) {
        builder.assign(i, leader);
      }
    }
    return builder.build();
  }

  /// Creates a schedule from a list of leaders.
  ///
  /// @param leaders the leaders of consecutive slots, starting at `firstSlot`
  public static LeaderSchedule of(long firstSlot, List<Pubkey> leaders) {
    Builder builder = new Builder(firstSlot, leaders.size());
    for (int i = 0; i < leaders.size(); i++) {
      builder.assign(i, leaders.get(i));
    }
    return builder.build();
  }

  /// Returns the leader of `slot`, or empty if the schedule does not cover it. Does not allocate.
  public Optional<Pubkey> leader(long slot) {
    long index = slot - firstSlot;
    if (index < 0 || index >= leaderOfSlot.length) {
      return leaders.get(NO_LEADER);
    }
    return leaders.get(leaderOfSlot[(int) index]);
  }

  /// Returns the first slot covered.
  public long firstSlot() {
    return firstSlot;
  }

  /// Returns the number of slots covered, including gaps.
  public int slots() {
    return leaderOfSlot.length;
  }

  /// Returns the slots of `leader` in ascending order.
  public long[] slotsOf(Pubkey leader) {
    int leaderIndex = leaders.indexOf(Optional.of(leader));
    long[] slots = new long[leaderOfSlot.length];
    int count = 0;
    for (int i = 0; i < leaderOfSlot.length; i++) {
      if (leaderOfSlot[i] == leaderIndex) {
        slots[count++] = firstSlot + i;
      }
    }
    return Arrays.copyOf(slots, count);
  }

  /// Builds a schedule from slots in any order.
  static final class Builder {
    private final long firstSlot;
    private final int[] leaderOfSlot;
    private final List<Optional<Pubkey>> leaders = new ArrayList<>(List.of(Optional.empty()));
    private final Map<Pubkey, Integer> leaderIndexes = new HashMap<>();

    Builder(long firstSlot, int slots) {
      this.firstSlot = firstSlot;
      this.leaderOfSlot = new int[slots];
    }

    /// Assigns a leader to the slot at `index`. Returns false, and changes nothing, if it has
    /// another leader.
    boolean assign(int index, Pubkey leader) {
      int number =
          leaderIndexes.computeIfAbsent(
              leader,
              added -> {
                leaders.add(Optional.of(added));
                return leaders.size() - 1;
              });
      if (leaderOfSlot[index] != NO_LEADER && leaderOfSlot[index] != number) {
        return false;
      }
      leaderOfSlot[index] = number;
      return true;
    }

    LeaderSchedule build() {
      return new LeaderSchedule(firstSlot, leaderOfSlot, List.copyOf(leaders));
    }
  }
}
