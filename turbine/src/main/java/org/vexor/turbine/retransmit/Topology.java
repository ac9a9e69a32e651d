package org.vexor.turbine.retransmit;

import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.turbine.tree.TurbineTree;

/// Supplies a [Retransmitter] with the Turbine tree of each epoch. All methods are called on the
/// retransmitter's thread.
@FunctionalInterface
public interface Topology {
  /// Returns the tree of the currently known nodes, weighted by the stakes of `epoch`, or empty if
  /// those stakes are unknown. Called about every five seconds for each epoch in use.
  Optional<TurbineTree> tree(long epoch);

  /// Returns the epoch of a slot. The default returns 0, so that all slots use the same stakes.
  /// Must not allocate.
  default long epoch(long slot) {
    return 0;
  }

  /// Returns whether shreds may be sent to an address. An excluded node keeps its position in the
  /// tree, because all nodes must compute the same tree. Must not allocate.
  default boolean mayContact(Endpoint address) {
    return true;
  }
}
