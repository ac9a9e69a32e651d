package org.vexor.turbine.block;

/// When and how the new shreds of a slot arrived, until it was closed. Duplicates, and shreds that
/// had already been recovered, do not count.
///
/// @param firstNs the earliest receive time, in monotonic nanoseconds
/// @param lastNs the latest receive time
/// @param repaired the number of shreds that came from repair
public record ShredArrivals(long firstNs, long lastNs, int repaired) {}
