package org.vexor.gossip.node;

import java.util.List;
import org.vexor.packet.Endpoint;
import org.vexor.solana.cluster.AddressSpace;

/// The entrypoints, and the addresses that the node may send to. A cluster is public if one of the
/// initial entrypoints has a public address or, without entrypoints, if this node has. Thread-safe.
final class Destinations {
  private final AddressSpace space;
  private volatile List<Endpoint> entrypoints;

  Destinations(GossipOptions options) {
    entrypoints = options.entrypoints();
    List<Endpoint> joinedAt = entrypoints.isEmpty() ? List.of(options.gossip()) : entrypoints;
    space =
        joinedAt.stream().anyMatch(at -> AddressSpace.GLOBAL.contains(at.high(), at.low()))
            ? AddressSpace.GLOBAL
            : AddressSpace.ANY;
  }

  List<Endpoint> entrypoints() {
    return entrypoints;
  }

  void entrypoints(List<Endpoint> resolved) {
    entrypoints = List.copyOf(resolved);
  }

  /// An entrypoint is always allowed, since the operator chose it.
  boolean allows(Endpoint to) {
    return space.contains(to.high(), to.low()) || entrypoints.contains(to);
  }
}
