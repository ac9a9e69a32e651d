package org.vexor.linux.xdp;

/// The kernel's cumulative counters for one socket (XDP_STATISTICS).
///
/// @param rxDropped packets dropped for reasons other than a full RX ring
/// @param rxInvalidDescriptors invalid addresses on the fill ring, which indicate a bug
/// @param txInvalidDescriptors invalid entries on the TX ring, which indicate a bug
/// @param rxRingFull packets dropped because the RX ring was full
/// @param fillRingEmpty packets dropped for lack of a free frame, also counted in `rxDropped`; in
///   zero-copy mode, the driver's failed refill attempts, which are not losses
/// @param txRingEmpty the number of times that the kernel found the TX ring empty
public record XdpStatistics(
    long rxDropped,
    long rxInvalidDescriptors,
    long txInvalidDescriptors,
    long rxRingFull,
    long fillRingEmpty,
    long txRingEmpty) {}
