package org.vexor.gossip.verify;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.solana.Hash;

/// A cache of recently verified values, since the same value arrives from several peers at nearly
/// the same time. Not thread-safe.
public final class VerifiedValues {
  private final Map<Hash, CrdsValue> values;

  /// Creates an empty cache.
  ///
  /// @param capacity maximum number of cached values
  public VerifiedValues(int capacity) {
    values = BoundedMaps.fifo(capacity);
  }

  /// Returns the cached, already verified instance that equals `value`, or null.
  @Nullable CrdsValue find(CrdsValue value) {
    return values.get(value.hash());
  }

  void add(CrdsValue value) {
    values.put(value.hash(), value);
  }
}
