package org.vexor.linux.xdp;

/// The byte offsets of a ring's fields in its mapping, as reported by XDP_MMAP_OFFSETS. They vary
/// between kernels.
///
/// @param producer the u32 producer index
/// @param consumer the u32 consumer index
/// @param entries the first entry
/// @param flags the u32 that holds XDP_RING_NEED_WAKEUP
public record RingOffsets(long producer, long consumer, long entries, long flags) {}
