package org.vexor.turbine.retransmit;

import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.turbine.tree.TurbineTree;

/// The cluster as a [Retransmitter] sees it. Called on the retransmitter's thread.
@FunctionalInterface
public interface Topology {
  /// The tree of the currently known nodes, weighted by the stakes of an epoch; empty if these are
  /// unknown. Called about every five seconds for each epoch in use.
  Optional<TurbineTree> tree(long epoch);

  /// The epoch of a slot; by default all slots have the same stakes. Must not allocate.
  default long epoch(long slot) {
    return 0;
  }

  /// Whether shreds may be sent to an address. A node that is excluded keeps its position in the
  /// tree, since all nodes must compute the same one. Must not allocate.
  default boolean mayContact(Endpoint address) {
    return true;
  }
}
