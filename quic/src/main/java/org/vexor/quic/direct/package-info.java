/// Direct packet I/O between a UDP channel and quiche, the QUIC library, for established
/// connections. Netty's codec examines a connection's streams, paths and timers after every packet,
/// and passes the data through both the UDP channel's and the connection's pipeline. This package
/// bypasses both pipelines, and has Netty examine each connection only once per read batch.
///
/// ```
/// channel ─packet─▶ PacketIntake ─known ID─▶ quiche ─▶ DatagramSink
///                        └ all others ─▶ Netty's codec
/// port ◀─packets─── PacketOutlet ◀──────── quiche ◀─ datagrams
/// ```
///
/// Start with [PacketIntake] and [PacketOutlet]; [MigratedPeers] handles migration. Event loop
/// only.
///
/// Each packet reaches quiche exactly once. Packets with a long header or an unknown connection ID
/// always go through Netty. Packets leave in the order in which quiche generates them. This package
/// avoids per-packet allocation. See RFC 9000 §17.3, RFC 9221 and `quiche.h`.
@NullMarked
package org.vexor.quic.direct;

import org.jspecify.annotations.NullMarked;
