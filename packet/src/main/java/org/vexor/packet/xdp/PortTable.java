package org.vexor.packet.xdp;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Maps a destination address and port to an open port. Only the owner thread looks up ports.
/// Adding and removing a port allocates.
final class PortTable {
  private static final int NUMBERS = 65536;
  private static final XdpPort[] EMPTY = {};

  /// For each port number, the index of its first entry plus one, or 0.
  private final short[] first = new short[NUMBERS];

  private int[] next = {};
  private volatile XdpPort[] ports = EMPTY;

  // The last lookup that succeeded. Consecutive packets nearly always have the same destination.
  private @Nullable XdpPort lastPort;
  private long lastHigh;
  private long lastLow;
  private int lastNumber;

  /// The port that receives datagrams to this address and port number, or null.
  @Nullable XdpPort find(long high, long low, int number) {
    if (lastPort != null && number == lastNumber && low == lastLow && high == lastHigh) {
      return lastPort;
    }
    for (int i = first[number] - 1; i >= 0; i = next[i]) {
      if (ports[i].takes(high, low)) {
        lastPort = ports[i];
        lastHigh = high;
        lastLow = low;
        lastNumber = number;
        return lastPort;
      }
    }
    return null;
  }

  /// Returns the open ports as a copy-on-write array. Thread-safe.
  XdpPort[] all() {
    return ports;
  }

  void add(XdpPort port) {
    XdpPort[] more = Arrays.copyOf(ports, ports.length + 1);
    more[ports.length] = port;
    replace(more);
  }

  void remove(XdpPort port) {
    replace(Arrays.stream(ports).filter(other -> other != port).toArray(XdpPort[]::new));
  }

  private void replace(XdpPort[] now) {
    lastPort = null;
    for (XdpPort gone : ports) {
      first[gone.localEndpoint().port()] = 0;
    }
    next = new int[now.length];
    for (int i = 0; i < now.length; i++) {
      int number = now[i].localEndpoint().port();
      next[i] = first[number] - 1;
      first[number] = (short) (i + 1);
    }
    ports = now;
  }
}
