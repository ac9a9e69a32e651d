/// Runs Vexor's packet engines on the jobs of `bench/peers/c`, with the same JSON output.
///
/// A datagram starts with its sequence number and send time, both 64-bit little endian. A program
/// prints `ready` when it can receive, and its totals on SIGTERM or timeout. Results exclude the
/// warm-up before `ready`, except `ready_ms` and `first_ms`, which count from process start.
///
/// Entry type: [PacketPeer]. May not be depended on by any other module.
@NullMarked
package org.vexor.bench.packet;

import org.jspecify.annotations.NullMarked;
