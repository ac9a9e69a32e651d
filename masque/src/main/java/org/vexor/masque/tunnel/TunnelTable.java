package org.vexor.masque.tunnel;

import org.jspecify.annotations.Nullable;

/// Maps a port's destinations to their tunnels. A destination is the upper (`high`) and lower
/// (`low`) 64 bits of an address, and a port number. This is an open-addressing hash table, so that
/// a lookup does not allocate. Not thread-safe.
final class TunnelTable {
  private static final int INITIAL_CAPACITY = 16;

  private @Nullable PortTunnel[] slots = new PortTunnel[INITIAL_CAPACITY];
  private int count;

  @Nullable PortTunnel get(long high, long low, int port) {
    int index = hashIndex(high, low, port, slots.length);
    PortTunnel candidate = slots[index];
    while (candidate != null && !candidate.hasDestination(high, low, port)) {
      index = (index + 1) & (slots.length - 1);
      candidate = slots[index];
    }
    return candidate;
  }

  /// Adds a tunnel whose destination is not yet in the table.
  void put(PortTunnel tunnel) {
    if (2 * (count + 1) > slots.length) {
      rebuild(2 * slots.length, null);
    }
    insert(slots, tunnel);
    count++;
  }

  @SuppressWarnings("ReferenceEquality") // Tunnels are compared by identity.
  void remove(PortTunnel tunnel) {
    rebuild(slots.length, tunnel);
    count--;
  }

  @SuppressWarnings("ReferenceEquality") // Tunnels are compared by identity.
  private void rebuild(int capacity, @Nullable PortTunnel excluded) {
    PortTunnel[] newSlots = new PortTunnel[capacity];
    for (PortTunnel each : slots) {
      if (each != null && each != excluded) {
        insert(newSlots, each);
      }
    }
    slots = newSlots;
  }

  private static void insert(@Nullable PortTunnel[] table, PortTunnel tunnel) {
    int index = hashIndex(tunnel.high(), tunnel.low(), tunnel.port(), table.length);
    while (table[index] != null) {
      index = (index + 1) & (table.length - 1);
    }
    table[index] = tunnel;
  }

  private static int hashIndex(long high, long low, int port, int slots) {
    long mixed = (high * 31 + low) * 0x9e37_79b9_7f4a_7c15L + port * 0xff51_afd7_ed55_8ccdL;
    return (int) (mixed >>> 40) & (slots - 1);
  }
}
