/// Direct packet I/O between a UDP channel and quiche, for established connections. Netty examines
/// streams, paths and timers after every packet, and passes packets and datagrams through two
/// pipelines. Here that examination happens once per read batch, and only bytes are passed.
///
/// ```
/// channel ─packet─▶ PacketIntake ─known ID─▶ quiche ─▶ DatagramSink
///                        └ all others ─▶ Netty's codec
/// port ◀─packets─── PacketOutlet ◀──────── quiche ◀─ datagrams
/// ```
///
/// Start with [PacketIntake] and [PacketOutlet]; [MovedPeers] handles migration. Event loop only.
///
/// Each packet reaches quiche once; long headers and unknown connection IDs always go through
/// Netty. Packets leave in the order in which quiche generates them. Nothing is allocated per
/// packet. See RFC 9000 §17.3, RFC 9221 and `quiche.h`.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.quic.direct;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
