package org.vexor.gossip.node;

import java.util.List;
import org.vexor.packet.Endpoint;
import org.vexor.solana.cluster.AddressSpace;

/// Holds the entrypoints, and decides which addresses the node may send to. On a public cluster,
/// only public addresses and the entrypoints are allowed; on a private cluster, all addresses are.
///
/// A cluster is public if one of the initial entrypoints has a public address. Without entrypoints,
/// it is public if this node's gossip address is. Thread-safe.
final class Destinations {
  private final AddressSpace allowedAddresses;
  private volatile List<Endpoint> entrypoints;

  Destinations(GossipOptions options) {
    entrypoints = options.entrypoints();
    List<Endpoint> clusterAddresses =
        entrypoints.isEmpty() ? List.of(options.gossip()) : entrypoints;
    allowedAddresses =
        clusterAddresses.stream()
                .anyMatch(address -> AddressSpace.GLOBAL.contains(address.high(), address.low()))
            ? AddressSpace.GLOBAL
            : AddressSpace.ANY;
  }

  List<Endpoint> entrypoints() {
    return entrypoints;
  }

  /// Replaces the entrypoints. Whether the cluster counts as public does not change.
  void entrypoints(List<Endpoint> resolved) {
    entrypoints = List.copyOf(resolved);
  }

  /// Returns whether the node may send to `destination`. An entrypoint is always allowed, since the
  /// operator chose it.
  boolean allows(Endpoint destination) {
    return allowedAddresses.contains(destination.high(), destination.low())
        || entrypoints.contains(destination);
  }
}
