package org.vexor.gossip.table;

import org.vexor.gossip.crds.CrdsValue;

/// A stored value with its local metadata. Confined to the table's thread.
public final class CrdsEntry {
  private final CrdsValue value;
  private final long hashPrefix;
  private long localMs;
  private int duplicates;

  /// The index of this entry in its shard; maintained by [CrdsShards].
  int shardPosition;

  CrdsEntry(CrdsValue value, long localMs) {
    this.value = value;
    this.hashPrefix = value.hashPrefix();
    this.localMs = localMs;
  }

  public CrdsValue value() {
    return value;
  }

  /// Returns the cached [CrdsValue#hashPrefix].
  public long hashPrefix() {
    return hashPrefix;
  }

  /// Returns the monotonic time at which the entry was inserted or last refreshed.
  public long localMs() {
    return localMs;
  }

  /// Counts a duplicate push of this value.
  ///
  /// @return the number of duplicates, including this one
  public int countDuplicate() {
    return ++duplicates;
  }

  /// Refreshes the entry's local time, which postpones its expiry.
  void touch(long nowMs) {
    localMs = Math.max(localMs, nowMs);
  }
}
