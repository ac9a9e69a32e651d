package org.vexor.gossip.table;

import org.vexor.solana.Pubkey;

/// The configuration of a [CrdsTable].
///
/// @param self this node's identity, whose values never expire
/// @param shredVersion the cluster's shred version
/// @param maximumOwners maximum number of identities; 8192 in Agave
public record TableOptions(Pubkey self, int shredVersion, int maximumOwners) {
  private static final int DEFAULT_MAX_OWNERS = 8192;

  public TableOptions {
    if (shredVersion < 1 || shredVersion > 0xffff) {
      throw new IllegalArgumentException(
          "shred version "
              + shredVersion
              + " is not between 1 and 65535; query it from an entrypoint");
    }
    if (maximumOwners < 1) {
      throw new IllegalArgumentException(
          "maximumOwners (" + maximumOwners + ") must be at least 1");
    }
  }

  /// Creates options with Agave's limits.
  public static TableOptions of(Pubkey self, int shredVersion) {
    return new TableOptions(self, shredVersion, DEFAULT_MAX_OWNERS);
  }

  public TableOptions withMaximumOwners(int owners) {
    return new TableOptions(self, shredVersion, owners);
  }
}
