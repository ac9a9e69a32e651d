/// `vexor shreds`: the commands for shred captures. Start with [DecodeCommand] or [ReplayCommand].
/// Single-threaded.
///
/// [CaptureDecoder] reassembles blocks offline, without the slot window of a live node. Every
/// datagram is either offered to the assembler or counted as invalid or badly signed, and no input
/// causes an exception.
///
/// [PacedSender] sends a capture at a constant rate, with the seeded loss and reordering of a
/// [ReplayPlan]. Every datagram is sent, lost by injection or counted as a send drop.
@NullMarked
package org.vexor.node.cli.shreds;

import org.jspecify.annotations.NullMarked;
