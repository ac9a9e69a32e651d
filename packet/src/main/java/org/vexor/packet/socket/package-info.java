/// Code that the kernel socket backends share. A backend builds on [SocketPorts] and implements
/// [SocketEngine].
///
/// ```
///  PortOptions ──▶ BoundSocket ──▶ (received by the backend) ──▶ FrameDatagram ──▶ handler
///                      ▲
///     SendRing ──▶ BatchSender
/// ```
///
/// Each datagram leaves the send ring exactly once, as sent or as a counted drop. Kernel drops are
/// counted when a received datagram reports them, periodically while idle, and on close. Sending
/// and receiving datagrams does not allocate.
@NullMarked
package org.vexor.packet.socket;

import org.jspecify.annotations.NullMarked;
