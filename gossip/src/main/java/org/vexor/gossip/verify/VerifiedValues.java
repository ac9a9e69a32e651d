package org.vexor.gossip.verify;

import java.util.Collections;
import java.util.Set;
import org.vexor.base.BoundedMaps;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.solana.Hash;

/// The hashes of recently verified values, since the same value arrives from several peers. A hash
/// covers the signature and the data. Not thread-safe.
public final class VerifiedValues {
  private final Set<Hash> hashes;

  /// Creates an empty cache.
  ///
  /// @param capacity maximum number of cached hashes
  public VerifiedValues(int capacity) {
    hashes = Collections.newSetFromMap(BoundedMaps.fifo(capacity));
  }

  boolean contains(CrdsValue value) {
    return hashes.contains(value.hash());
  }

  void add(CrdsValue value) {
    hashes.add(value.hash());
  }
}
