/// Reassembles blocks from captured datagrams, offline. Entry point: [CaptureDecoder].
///
/// Every datagram is either offered to the assembler or counted as invalid or badly signed, and no
/// input causes an exception. The slot window of a live node does not apply.
@NullMarked
package org.vexor.node.decode;

import org.jspecify.annotations.NullMarked;
