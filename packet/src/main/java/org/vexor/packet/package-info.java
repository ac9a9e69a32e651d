/// One datagram API for AF_XDP, io_uring, sockets, tunnels and simulated networks. The entry points
/// are [UdpPort] for one port and [PacketEngine] for several. [ForwardingEngine] is the base for
/// decorators.
///
/// **Threading.** One thread at a time owns an engine and its ports. Ownership can be transferred
/// by safe publication, such as starting a thread. Only the methods that are documented as
/// thread-safe, such as [PacketEngine#wakeup], [PacketEngine#release] and [PacketEngine#counters],
/// may be called from other threads.
///
/// **Receiving.** A [Datagram] is valid until its handler returns. To keep it, copy it, or call
/// [Datagram#retain] and later [PacketEngine#release] once. A retained frame (receive buffer) stays
/// valid even after `close`. The engine reserves some frames so that reception can continue; when
/// only those are left, `retain` returns [Datagram#NOT_RETAINED].
///
/// **Sending.** [PacketPort#reserve] returns space in the port's send segment. Write the payload,
/// then commit its length and destination. A port has one reservation at a time. A committed
/// datagram is either sent, in order per destination, or counted under a [DropReason]. If the queue
/// is full, `reserve` fails: flush, or retry after `doWork`, which also flushes. Datagrams for
/// which the kernel has no buffer space stay queued.
///
/// **Addresses.** A datagram reports its destination address if the backend knows it. A port that
/// is bound to the wildcard address then replies from that address.
///
/// **Devices.** The AF_XDP, io_uring and recvmmsg engines can also poll a device such as a TUN
/// interface ([PacketEngine#addDevice]).
///
/// **Counters.** A port's [TrafficCounters] reconcile: committed datagrams are sent, queued or
/// dropped, and received datagrams are delivered or dropped.
///
/// **Closing.** Closing a port flushes once and counts the datagrams that are still queued as
/// [DropReason#PORT_CLOSED]; the address can be bound again immediately. Closing an engine closes
/// its ports. Both are idempotent.
///
/// **Exceptions.** If a port cannot be opened, [PortException] is thrown with the cause and any
/// known fix. A datagram that cannot be sent is counted as dropped and causes no exception. An
/// exception from a handler propagates from `doWork` and leaves the engine consistent.
@NullMarked
package org.vexor.packet;

import org.jspecify.annotations.NullMarked;
