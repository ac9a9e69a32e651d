package org.vexor.packet.xdp;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Maps a destination address and port number to an open port. Only the engine's thread may look
/// up, add or remove ports. Adding or removing a port allocates memory.
final class PortTable {
  private static final int PORT_COUNT = 65536;
  private static final XdpPort[] EMPTY = {};

  /// For each port number, the index in [#ports] of the first port with that number, plus one; 0 if
  /// there is none.
  private final short[] firstByNumber = new short[PORT_COUNT];

  /// For each entry of [#ports], the index of the next port with the same number, or -1.
  private int[] next = {};

  private volatile XdpPort[] ports = EMPTY;

  // Caches the last successful lookup, because consecutive packets nearly always have the same
  // destination.
  private @Nullable XdpPort lastPort;
  private long lastHigh;
  private long lastLow;
  private int lastNumber;

  /// Returns the port that receives datagrams to this address and port number, or null if there is
  /// none.
  @Nullable XdpPort find(long high, long low, int number) {
    if (lastPort != null && number == lastNumber && low == lastLow && high == lastHigh) {
      return lastPort;
    }
    for (int i = firstByNumber[number] - 1; i >= 0; i = next[i]) {
      if (ports[i].matches(high, low)) {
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
    XdpPort[] grown = Arrays.copyOf(ports, ports.length + 1);
    grown[ports.length] = port;
    replace(grown);
  }

  void remove(XdpPort port) {
    replace(Arrays.stream(ports).filter(other -> other != port).toArray(XdpPort[]::new));
  }

  private void replace(XdpPort[] updated) {
    lastPort = null;
    for (XdpPort old : ports) {
      firstByNumber[old.localEndpoint().port()] = 0;
    }
    next = new int[updated.length];
    for (int i = 0; i < updated.length; i++) {
      int number = updated[i].localEndpoint().port();
      next[i] = firstByNumber[number] - 1;
      firstByNumber[number] = (short) (i + 1);
    }
    ports = updated;
  }
}
