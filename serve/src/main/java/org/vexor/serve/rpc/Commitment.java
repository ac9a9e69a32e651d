package org.vexor.serve.rpc;

import java.util.Locale;
import java.util.Optional;

/// A commitment level. The levels are in ascending order: a block at one level has also reached the
/// earlier levels.
public enum Commitment {
  /// The node has executed the block.
  PROCESSED,
  /// A supermajority of stake has voted for the block.
  CONFIRMED,
  /// The block is rooted.
  FINALIZED;

  /// The name in JSON.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Parses the name in JSON.
  public static Optional<Commitment> of(String text) {
    for (Commitment commitment : values()) {
      if (commitment.text().equals(text)) {
        return Optional.of(commitment);
      }
    }
    return Optional.empty();
  }
}
