package org.vexor.packet.socket;

import java.util.List;
import org.vexor.linux.FileDescriptor;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;

/// An engine whose ports are kernel sockets. A kernel-bypass backend is layered on one, which
/// reserves the ports, receives what still reaches the kernel, and sends what only the kernel can.
public interface SocketEngine extends PacketEngine {
  /// Like [PacketEngine#open], with additional counters.
  ///
  /// @param alsoCounted counters with the same writer, which receive all of the port's counts
  /// @throws PortException if the address cannot be bound
  PacketPort open(PortOptions options, DatagramHandler handler, TrafficCounters... alsoCounted);

  @Override
  default PacketPort open(PortOptions options, DatagramHandler handler) {
    return open(options, handler, new TrafficCounters[0]);
  }

  /// Sets additional descriptors that end [#await] when they are readable. The caller keeps
  /// ownership, and must replace the list before closing one. Not thread-safe; allocates.
  void alsoAwait(List<FileDescriptor> descriptors);
}
