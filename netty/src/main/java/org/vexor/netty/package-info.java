/// A Netty transport on any [org.vexor.packet.PacketEngine]. The entry points are [PacketIoHandler]
/// and [PacketDatagramChannel]. A UDP or QUIC application changes its event loop group and channel
/// class:
///
/// ```java
/// var group = new MultiThreadIoEventLoopGroup(1, PacketIoHandler.newFactory(selection));
/// new Bootstrap().group(group).channel(PacketDatagramChannel.class).handler(handler).bind(9000);
/// ```
///
/// **Threading.** Each event loop owns one engine and its ports. Buffers may be released on any
/// thread.
///
/// **Receiving.** A message wraps a frame, one of the engine's receive buffers, without copying it.
/// The message's last release returns the frame to the engine, exactly once. If the engine is short
/// of frames, the payload is copied into a buffer from the channel's allocator. With auto-read off,
/// up to SO_RCVBUF bytes are queued for `read()`. The port counts further datagrams as received,
/// and as dropped with `RECEIVE_BUFFER_FULL`.
///
/// **Sending.** The payload is copied once, into the port's send buffer. A write succeeds when the
/// engine accepts the datagram; later drops appear in the port's counters. A port whose send queue
/// is full applies backpressure through `isWritable`. The flushes of one event loop iteration or
/// task are combined, to save system calls.
///
/// **Allocation.** Datagrams normally cause no allocation; [FramePacket] describes the exception.
@NullMarked
package org.vexor.netty;

import org.jspecify.annotations.NullMarked;
