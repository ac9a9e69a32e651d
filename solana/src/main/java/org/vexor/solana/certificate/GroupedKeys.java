package org.vexor.solana.certificate;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.vexor.solana.bls.KeySum;

/// Precomputes the aggregate key of every subset of each six consecutive ranks, so that a
/// certificate needs one addition per group. For 2,000 keys, the table takes 4 MB and about 40 ms
/// per epoch. Immutable.
final class GroupedKeys {
  private static final int GROUP_SIZE = 6;
  private static final int SUBSETS_PER_GROUP = 1 << GROUP_SIZE;

  private final List<KeySum> sums = new ArrayList<>();

  GroupedKeys(List<RankedValidator> validators) {
    for (int first = 0; first < validators.size(); first += GROUP_SIZE) {
      int group = sums.size();
      sums.add(new KeySum());
      int subsets = 1 << Math.min(GROUP_SIZE, validators.size() - first);
      for (int subset = 1; subset < subsets; subset++) {
        int last = Integer.numberOfTrailingZeros(Integer.highestOneBit(subset));
        KeySum others = sums.get(group + subset - (1 << last));
        sums.add(others.with(validators.get(first + last).key()));
      }
    }
  }

  /// Aggregates the keys of a set of ranks.
  ///
  /// @throws IndexOutOfBoundsException if a rank is out of range
  KeySum sum(BitSet members) {
    var sum = new KeySum();
    for (int first = 0; first < members.length(); first += GROUP_SIZE) {
      int subset = 0;
      for (int key = 0; key < GROUP_SIZE; key++) {
        subset |= members.get(first + key) ? 1 << key : 0;
      }
      if (subset != 0) {
        sum.add(sums.get(first / GROUP_SIZE * SUBSETS_PER_GROUP + subset));
      }
    }
    return sum;
  }
}
