package org.vexor.gossip.table;

import org.vexor.solana.Hash;

/// A callback for iterating over value hashes.
@FunctionalInterface
public interface HashVisitor {
  /// Visits one hash.
  ///
  /// @param prefix see [org.vexor.gossip.crds.CrdsValue#hashPrefix]
  void visit(long prefix, Hash hash);
}
