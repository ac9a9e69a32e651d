package org.vexor.netty;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/// A pipeline user event for an ICMP port unreachable error. Such errors can be forged; check
/// `quoted` to see whether the sender really saw the datagram.
///
/// @param to the datagram's destination
/// @param quoted the start of its payload, as quoted in the error; do not change its position
public record UndeliveredDatagram(InetSocketAddress to, ByteBuffer quoted) {}
