package org.vexor.netty;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import org.apiguardian.api.API;

/// A user event that a channel fires in its pipeline when a datagram it sent caused an ICMP port
/// unreachable error. ICMP errors can be forged, so compare `quoted` with what was sent before
/// acting on one.
///
/// @param to the datagram's destination
/// @param quoted the start of the datagram's payload, as quoted in the ICMP message; handlers share
///   this buffer, so do not change its position
@API(status = API.Status.STABLE)
public record UndeliveredDatagram(InetSocketAddress to, ByteBuffer quoted) {}
