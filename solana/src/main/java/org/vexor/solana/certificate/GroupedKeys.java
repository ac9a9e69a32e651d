package org.vexor.solana.certificate;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.vexor.solana.bls.KeySum;

/// Precomputes the aggregate key of every subset of each six consecutive ranks, so that a
/// certificate needs one addition per group. For 2,000 keys, the table takes 4 MB and about 40 ms
/// per epoch. Immutable.
final class GroupedKeys {
  private static final int KEYS = 6;
  private static final int CHOICES = 1 << KEYS;

  private final List<KeySum> sums = new ArrayList<>();

  GroupedKeys(List<RankedValidator> validators) {
    for (int first = 0; first < validators.size(); first += KEYS) {
      int group = sums.size();
      sums.add(new KeySum());
      int choices = 1 << Math.min(KEYS, validators.size() - first);
      for (int choice = 1; choice < choices; choice++) {
        int last = Integer.numberOfTrailingZeros(Integer.highestOneBit(choice));
        KeySum others = sums.get(group + choice - (1 << last));
        sums.add(others.with(validators.get(first + last).key()));
      }
    }
  }

  /// Aggregates the keys of a set of ranks.
  ///
  /// @throws IndexOutOfBoundsException if a rank is out of range
  KeySum sum(BitSet members) {
    var sum = new KeySum();
    for (int first = 0; first < members.length(); first += KEYS) {
      int choice = 0;
      for (int key = 0; key < KEYS; key++) {
        choice |= members.get(first + key) ? 1 << key : 0;
      }
      if (choice != 0) {
        sum.add(sums.get(first / KEYS * CHOICES + choice));
      }
    }
    return sum;
  }
}
