package org.vexor.packet.overload;

/// A set-associative cache of reputation scores by source. A source is a sender's IP address,
/// encoded as a [SourceKey]. Useful (valid and new) packets raise a source's score and bad ones
/// lower it. An unknown source has the score 0. A new source of bad packets never evicts a source
/// with a positive score. Not thread-safe.
final class SourceScores {
  /// The base-2 logarithm of the number of sets.
  private static final int SET_BITS = 12;

  /// The number of slots in each set.
  private static final int WAYS = 4;

  private static final int MAX_SCORE = 64;
  private static final int PENALTY = 8;

  /// The source in each slot. The slots of a set are adjacent.
  private final long[] keys = new long[WAYS << SET_BITS];

  private final byte[] scores = new byte[WAYS << SET_BITS];
  private final long hashSeed;

  SourceScores(long hashSeed) {
    this.hashSeed = hashSeed;
  }

  /// Returns the score of a source.
  int of(long source) {
    return scoreInSlot(findSlot(source), source);
  }

  /// Raises the score of a source after a useful packet. The result is between 1 and [#MAX_SCORE].
  void raise(long source) {
    int slot = findSlot(source);
    scores[slot] = (byte) Math.clamp(scoreInSlot(slot, source) + 1L, 1, MAX_SCORE);
    keys[slot] = source;
  }

  /// Lowers the score of a source by [#PENALTY] after a bad packet, to no less than -1. Does
  /// nothing if the source is not in the cache and adding it would evict a source with a positive
  /// score.
  void lower(long source) {
    int slot = findSlot(source);
    if (keys[slot] == source || scores[slot] <= 0) {
      scores[slot] = (byte) Math.max(-1, scoreInSlot(slot, source) - PENALTY);
      keys[slot] = source;
    }
  }

  private int scoreInSlot(int slot, long source) {
    return keys[slot] == source ? scores[slot] : 0;
  }

  /// Returns the slot that holds the source. If there is none, returns the slot to replace: one
  /// with the score 0, which counts as empty, or else the one with the lowest score.
  private int findSlot(long source) {
    int first = SourceKey.index(source ^ hashSeed, SET_BITS) * WAYS;
    int victim = first;
    for (int slot = first; slot < first + WAYS; slot++) {
      if (keys[slot] == source) {
        return slot;
      }
      if (scores[victim] != 0 && (scores[slot] == 0 || scores[slot] < scores[victim])) {
        victim = slot;
      }
    }
    return victim;
  }
}
