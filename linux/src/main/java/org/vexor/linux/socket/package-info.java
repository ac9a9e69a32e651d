/// UDP sockets on raw system calls. Open and configure a [UdpSocket], then use [ReceiveBatch]
/// (recvmmsg) and [SendBatch] (sendmmsg) for I/O.
///
/// Batches preallocate their kernel structures and return a count or `-errno`. They are not
/// thread-safe. Addresses are pairs of big-endian longs, with IPv4 mapped to `::ffff:a.b.c.d`.
@NullMarked
package org.vexor.linux.socket;

import org.jspecify.annotations.NullMarked;
