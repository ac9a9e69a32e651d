/// Parses ([FrameParser]) and writes ([HeaderWriter]) Ethernet, IP and UDP headers in place (RFC
/// 791, 8200, 768; IEEE 802.1Q).
///
/// The parser never reads outside the frame and never throws, whatever the input. Nothing
/// allocates, and nothing depends on AF_XDP.
@NullMarked
package org.vexor.packet.xdp.header;

import org.jspecify.annotations.NullMarked;
