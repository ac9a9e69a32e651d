package org.vexor.packet.xdp.device;

/// The ring sizes of each AF_XDP queue of an engine, which are powers of two, and related settings.
///
/// @param receive the RX ring size
/// @param fill the fill ring size
/// @param transmit the size of the TX ring and of the completion ring
/// @param filled the total number of frames to keep on the fill ring, the NIC's ring and the RX
///   ring
/// @param busyPollMicros the SO_BUSY_POLL time; 0 disables busy polling
public record RingSizes(int receive, int fill, int transmit, int filled, int busyPollMicros) {}
