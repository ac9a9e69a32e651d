/// A network interface that this process's engines share: its XDP program, its queues and its
/// control thread. Start with [XdpDevice] and [QueueSession].
///
/// ```
///   engine thread                          control thread of the device
///     QueueSession ◀── opens, binds ────── XdpDevice ──▶ XdpFilter, XdpLink (one of each)
///     (rings, frames)                        ▲   │
///         └── hands back to be closed ───────┘   └── reads netlink, publishes ──▶ DeviceState
/// ```
///
/// A session is owned by one thread at a time, according to its state. Slow operations, such as
/// recovery, run on the control thread. The sockets of an engine share its packet memory (UMEM),
/// which the first socket registers. The program is detached when the last engine closes or the
/// process dies.
@NullMarked
package org.vexor.packet.xdp.device;

import org.jspecify.annotations.NullMarked;
