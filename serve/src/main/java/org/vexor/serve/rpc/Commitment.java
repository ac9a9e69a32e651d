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

  /// Returns the name of this level in JSON-RPC, such as `finalized`.
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the level with this JSON-RPC name; empty if there is no such level.
  public static Optional<Commitment> of(String text) {
    for (Commitment commitment : values()) {
      if (commitment.text().equals(text)) {
        return Optional.of(commitment);
      }
    }
    return Optional.empty();
  }
}
