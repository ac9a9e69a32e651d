package org.vexor.packet.xdp.route;

import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.NetworkSnapshot;

/// A direct-mapped cache of the destinations that an engine sends to.
///
/// A miss costs a route lookup, which takes about a microsecond. Not thread-safe, and does not
/// allocate after construction.
public final class Destinations {
  /// The cache size. It is about 20 times the 200 peers to which a Solana node retransmits (the
  /// Turbine fanout), which keeps collisions rare.
  private static final int SLOTS = 4096;

  private final Destination[] slots = new Destination[SLOTS];

  /// The generation number of `network`. An entry with another number is stale; a new entry has 0.
  private int generation = 1;

  private NetworkSnapshot network;
  private Link egressLink;

  /// Creates an empty cache.
  ///
  /// @param egressLink the interface that AF_XDP sends on, which is a link of `network`
  public Destinations(NetworkSnapshot network, Link egressLink) {
    this.network = network;
    this.egressLink = egressLink;
    for (int i = 0; i < SLOTS; i++) {
      slots[i] = new Destination();
    }
  }

  /// Switches to a new snapshot of the network configuration, which invalidates all entries.
  public void use(NetworkSnapshot newNetwork, Link newEgressLink) {
    network = newNetwork;
    egressLink = newEgressLink;
    generation++;
  }

  /// Returns the entry for a destination address, which is valid until the next call. `high` and
  /// `low` are the upper and lower 64 bits of the address in IPv6 form, in which an IPv4 address is
  /// IPv4-mapped. `fromHigh` and `fromLow` are those of the source address, on which policy routing
  /// may depend. If both are 0, the route's source address is used.
  public Destination find(long high, long low, long fromHigh, long fromLow) {
    int slot = slot(high, low ^ fromLow);
    Destination entry = slots[slot];
    if (entry.generation() != generation || !entry.matches(high, low, fromHigh, fromLow)) {
      entry.resolve(high, low, fromHigh, fromLow, network, egressLink, generation);
    }
    return entry;
  }

  /// Writes the addresses of the next hops that were used since the last call to `hops`, until the
  /// array is full. Each address takes two longs, its upper and its lower half. There may be
  /// duplicates.
  ///
  /// @return the number of addresses written
  public int takeUsed(long[] hops) {
    int count = 0;
    for (int slot = 0; slot < SLOTS && 2 * count < hops.length; slot++) {
      if (slots[slot].getAndClearUsed()) {
        hops[2 * count] = slots[slot].nextHopHigh();
        hops[2 * count + 1] = slots[slot].nextHopLow();
        count++;
      }
    }
    return count;
  }

  private static int slot(long high, long low) {
    // Use multiplicative (Fibonacci) hashing, because consecutive addresses are common.
    long hash = (low ^ high * 0xC2B2_AE3D_27D4_EB4FL) * 0x9E37_79B9_7F4A_7C15L;
    return (int) (hash >>> 40) & (SLOTS - 1);
  }
}
