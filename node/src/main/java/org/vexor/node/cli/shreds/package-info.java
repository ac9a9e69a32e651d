/// `vexor shreds`: the commands for shred captures. Start with [DecodeCommand] or [ReplayCommand].
/// Single-threaded.
///
/// [CaptureDecoder] reassembles blocks offline. Unlike a live node, it does not restrict shreds to
/// a window of recent slots. Every datagram is either passed to the block assembler or counted as
/// invalid or badly signed, and no input causes an exception.
///
/// [PacedSender] sends a capture at a constant rate, after [ReplayPlan] has applied reproducible
/// packet loss and reordering. Unless the port stalls, every datagram is sent, removed by injected
/// loss, or counted as dropped by the port.
@NullMarked
package org.vexor.node.cli.shreds;

import org.jspecify.annotations.NullMarked;
