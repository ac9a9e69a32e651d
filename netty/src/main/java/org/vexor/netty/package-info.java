/// A Netty transport on any [org.vexor.packet.PacketEngine]. The entry points are
/// [PacketIoHandler], [PacketDatagramChannel] and [PacketTransport]. A UDP or QUIC application
/// changes only its event loop group and channel class:
///
/// ```java
/// var group = new MultiThreadIoEventLoopGroup(cores, PacketIoHandler.newFactory(() -> engine()));
/// new Bootstrap().group(group).channel(PacketDatagramChannel.class).handler(handler).bind(9000);
/// ```
///
/// **Threading.** Each event loop owns one engine and its ports. Buffers may be released on any
/// thread.
///
/// **Receiving.** A message wraps the engine's frame without copying, and its last release returns
/// the frame. If the engine is short of frames, the payload is copied into a buffer from the
/// channel's allocator. With auto-read off, up to [DatagramReader#MAX_QUEUED] datagrams are queued
/// for `read()`; further ones are dropped and counted.
///
/// **Sending.** The payload is copied once, into the port's send segment. A write succeeds when the
/// engine accepts the datagram; later drops appear in the port's counters. A full port applies
/// backpressure through `isWritable`. All flushes of one event loop iteration or task share their
/// system calls.
///
/// Each frame is released exactly once. See [FramePacket] for the only per-packet allocation.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.netty;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
