/// A [org.vexor.packet.PacketEngine] with AF_XDP kernel bypass. The entry point is [XdpEngine].
///
/// ```
///   handler ◀─ FrameDatagram ◀─ Receiver ◀─ rings ◀─ NIC queue ◀─ XDP program ─ other traffic ─▶ kernel
///      ▲                                                                                        │
///      └───────── SocketHandlerAdapter ◀─────────── SocketEngine ◀──────────────────────────────┘
///                                                       ▲
///   XdpPort.commit ─▶ SendQueue ─▶ Transmitter ─┬─ fallback
///                                               └─▶ headers ─▶ rings ─▶ NIC queue
/// ```
///
/// Each port also has a kernel socket, which reserves the port number. It receives fragments and
/// traffic of other queues, and sends datagrams whose route or MAC address is unknown or that
/// exceed the MTU. If AF_XDP fails, that socket carries all traffic, so no port is reopened.
///
/// Both paths share their counters, and sending preserves the order per destination. The packet
/// path does not allocate, lock or log.
///
/// Subpackages: `header` (packet headers), `route` (next hops) and `device` (the interface, its
/// rings and its control thread).
@NullMarked
package org.vexor.packet.xdp;

import org.jspecify.annotations.NullMarked;
