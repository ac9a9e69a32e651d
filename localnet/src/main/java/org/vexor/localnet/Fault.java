package org.vexor.localnet;

import java.util.Set;

/// An injected fault. Times are in nanoseconds from the start of the first slot.
public sealed interface Fault {
  /// Permanently stops the node that is the leader at that time.
  record LeaderKilled(long atNs) implements Fault {}

  /// Isolates a node for its first leader window after that time, so that its blocks form a fork
  /// that the cluster abandons.
  ///
  /// @param node the node's index, from 0
  record Forked(int node, long atNs) implements Fault {}

  /// Partitions a set of nodes from the others for a while.
  ///
  /// @param nodes their indexes, from 0
  record CutOff(Set<Integer> nodes, long fromNs, long untilNs) implements Fault {
    public CutOff {
      nodes = Set.copyOf(nodes);
    }
  }
}
