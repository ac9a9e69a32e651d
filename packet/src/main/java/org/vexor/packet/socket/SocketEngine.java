package org.vexor.packet.socket;

import java.util.List;
import org.apiguardian.api.API;
import org.vexor.linux.FileDescriptor;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;

/// An engine whose ports are kernel sockets. A kernel-bypass backend such as AF_XDP is layered on a
/// socket engine. The sockets then reserve the port numbers, receive the datagrams that still reach
/// the kernel, and send those that the bypass cannot.
@API(status = API.Status.STABLE)
public interface SocketEngine extends PacketEngine {
  /// Like [PacketEngine#open], with additional counters.
  ///
  /// @param alsoCounted counters to which all of the port's counts are also added. Only the
  ///   engine's thread may write them
  /// @throws PortException if the address cannot be bound
  PacketPort open(PortOptions options, DatagramHandler handler, TrafficCounters... alsoCounted);

  @Override
  default PacketPort open(PortOptions options, DatagramHandler handler) {
    return open(options, handler, new TrafficCounters[0]);
  }

  /// Replaces the list of additional descriptors that end [#await] when they are readable. The
  /// caller keeps ownership of the descriptors. Before it closes one, it must call this method
  /// again with a list that omits that descriptor. Not thread-safe, and allocates memory.
  ///
  /// @hidden
  void alsoAwait(List<FileDescriptor> descriptors);
}
