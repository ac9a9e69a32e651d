package org.vexor.packet.overload;

/// A score per source: positive after useful packets, negative after bad ones, 0 when unknown. Bad
/// sources never evict a useful one. Not thread-safe.
final class SourceScores {
  private static final int SET_BITS = 12;
  private static final int WAYS = 4;
  private static final int MAX_SCORE = 64;
  private static final int PENALTY = 8;

  private final long[] keys = new long[WAYS << SET_BITS];
  private final byte[] scores = new byte[WAYS << SET_BITS];
  private final long seed;

  SourceScores(long seed) {
    this.seed = seed;
  }

  int of(long source) {
    return score(slot(source), source);
  }

  void raise(long source) {
    int slot = slot(source);
    scores[slot] = (byte) Math.clamp(score(slot, source) + 1L, 1, MAX_SCORE);
    keys[slot] = source;
  }

  void lower(long source) {
    int slot = slot(source);
    if (keys[slot] == source || scores[slot] <= 0) {
      scores[slot] = (byte) Math.max(-1, score(slot, source) - PENALTY);
      keys[slot] = source;
    }
  }

  private int score(int slot, long source) {
    return keys[slot] == source ? scores[slot] : 0;
  }

  /// The source's slot, or else the one to replace: an empty one, then the lowest score.
  private int slot(long source) {
    int first = SourceKey.index(source ^ seed, SET_BITS) * WAYS;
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
