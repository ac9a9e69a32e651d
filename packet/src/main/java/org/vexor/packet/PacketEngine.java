package org.vexor.packet;

import java.util.List;
import org.apiguardian.api.API;

/// Sends and receives the UDP datagrams of its ports on a single thread, through one backend:
/// AF_XDP queues, an io_uring, sockets, a tunnel or a simulation.
///
/// Not thread-safe unless noted. Call [#doWork] in a loop, and call [#await] or an idle strategy
/// whenever `doWork` returns 0.
@API(status = API.Status.STABLE)
public interface PacketEngine extends AutoCloseable {
  /// Opens a UDP port. The datagrams that it receives are passed to `handler` from within
  /// [#doWork].
  ///
  /// @throws PortException if the address cannot be bound
  PacketPort open(PortOptions options, DatagramHandler handler);

  /// Delivers received datagrams to their handlers, sends the datagrams that the ports have queued,
  /// and recycles frames (receive buffers). Does a bounded amount of work and never blocks.
  ///
  /// @return the number of datagrams received and sent, plus the number of items processed by the
  ///   devices that were registered with [#addDevice]; 0 if idle
  int doWork();

  /// Blocks until a datagram may be available, [#wakeup] is called, or the timeout expires. It may
  /// also return earlier, and does so within 100 ms of an interrupt. A virtual thread releases its
  /// carrier, and may notice a datagram a millisecond later.
  void await(long timeoutNs);

  /// Makes the current or next [#await] return. Thread-safe.
  void wakeup();

  /// Registers a device to be polled by this engine. [#doWork] then polls the device, and [#await]
  /// also returns when the device is readable. The caller keeps ownership of the device and must
  /// call [#removeDevice] before closing it. Allocates.
  ///
  /// @return false if this engine cannot poll devices
  /// @hidden
  default boolean addDevice(PolledDevice device) {
    return false;
  }

  /// Unregisters a device that was passed to [#addDevice]. Allocates.
  ///
  /// @hidden
  default void removeDevice(PolledDevice device) {}

  /// Enables generic receive offload (UDP_GRO) for one of this engine's ports: the kernel then
  /// queues consecutive datagrams of one flow as one buffer. The handler still receives them one by
  /// one. This is faster for a few heavy flows, but costs a copy per datagram, and a buffer that
  /// the kernel drops counts as one drop.
  ///
  /// @return false if the backend or the kernel does not support it; the port is then unchanged
  default boolean enableGro(PacketPort port) {
    return false;
  }

  /// Releases a frame (receive buffer) that a handler has retained. Call it exactly once for each
  /// retained frame. Thread-safe.
  ///
  /// @param frame the handle that [Datagram#retain] returned
  void release(long frame);

  /// The backend in use, and why any preferred backends were not selected. Thread-safe.
  BackendReport report();

  /// A snapshot of the open ports. Thread-safe.
  List<PacketPort> ports();

  /// The traffic totals of all ports, including closed ones. Thread-safe.
  TrafficCounters counters();

  /// Closes all ports and the backend.
  @Override
  void close();
}
