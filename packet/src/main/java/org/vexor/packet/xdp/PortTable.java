package org.vexor.packet.xdp;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Maps a destination address and port number to an open port. Only the engine's thread may look
/// up, add or remove ports. Adding or removing a port allocates memory.
final class PortTable {
  private static final int PORT_COUNT = 65536;
  private static final XdpPort[] EMPTY = {};

  /// For each port number, the head of a linked list of the ports with that number, newest first.
  /// The value is an index in [#ports] plus one, or 0 if the list is empty.
  private final short[] headByNumber = new short[PORT_COUNT];

  /// The links of those lists: for each entry of [#ports], the index of the next older port with
  /// the same number, or -1.
  private int[] nextWithSameNumber = {};

  private volatile XdpPort[] ports = EMPTY;
  private final QueueDrops queueDrops;

  // These fields cache the last successful lookup, because consecutive packets nearly always have
  // the same destination. They hold the port that was found, the upper and lower 64 bits of the
  // address, and the port number.
  private @Nullable XdpPort lastPort;
  private long lastAddressHigh;
  private long lastAddressLow;
  private int lastPortNumber;

  PortTable(QueueDrops queueDrops) {
    this.queueDrops = queueDrops;
  }

  /// Returns the port that receives datagrams to an address and port number, or null if there is
  /// none. If several ports match, the newest is returned. `high` and `low` are the upper and lower
  /// 64 bits of the IP address.
  @Nullable XdpPort find(long high, long low, int portNumber) {
    if (lastPort != null
        && portNumber == lastPortNumber
        && low == lastAddressLow
        && high == lastAddressHigh) {
      return lastPort;
    }
    for (int i = headByNumber[portNumber] - 1; i >= 0; i = nextWithSameNumber[i]) {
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
      headByNumber[oldPort.localEndpoint().port()] = 0;
    }
    nextWithSameNumber = new int[newPorts.length];
    for (int i = 0; i < newPorts.length; i++) {
      int portNumber = newPorts[i].localEndpoint().port();
      nextWithSameNumber[i] = headByNumber[portNumber] - 1;
      headByNumber[portNumber] = (short) (i + 1);
    }
    ports = newPorts;
    queueDrops.setPorts(newPorts);
  }
}
