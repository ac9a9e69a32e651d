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
  private int[] nextWithSameNumber = {};

  private volatile XdpPort[] ports = EMPTY;

  // These fields cache the last successful lookup, because consecutive packets nearly always have
  // the same destination. They hold the port that was found, the upper and lower 64 bits of the
  // address, and the port number.
  private @Nullable XdpPort lastPort;
  private long lastAddressHigh;
  private long lastAddressLow;
  private int lastPortNumber;

  /// Returns the port that receives datagrams to an address and port number, or null if there is
  /// none. `high` and `low` are the upper and lower 64 bits of the IP address.
  @Nullable XdpPort find(long high, long low, int portNumber) {
    if (lastPort != null
        && portNumber == lastPortNumber
        && low == lastAddressLow
        && high == lastAddressHigh) {
      return lastPort;
    }
    for (int i = firstByNumber[portNumber] - 1; i >= 0; i = nextWithSameNumber[i]) {
      if (ports[i].matches(high, low)) {
        lastPort = ports[i];
        lastAddressHigh = high;
        lastAddressLow = low;
        lastPortNumber = portNumber;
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
    XdpPort[] newPorts = Arrays.copyOf(ports, ports.length + 1);
    newPorts[ports.length] = port;
    setPorts(newPorts);
  }

  void remove(XdpPort port) {
    setPorts(Arrays.stream(ports).filter(other -> other != port).toArray(XdpPort[]::new));
  }

  private void setPorts(XdpPort[] newPorts) {
    lastPort = null;
    for (XdpPort oldPort : ports) {
      firstByNumber[oldPort.localEndpoint().port()] = 0;
    }
    nextWithSameNumber = new int[newPorts.length];
    for (int i = 0; i < newPorts.length; i++) {
      int portNumber = newPorts[i].localEndpoint().port();
      nextWithSameNumber[i] = firstByNumber[portNumber] - 1;
      firstByNumber[portNumber] = (short) (i + 1);
    }
    ports = newPorts;
  }
}
