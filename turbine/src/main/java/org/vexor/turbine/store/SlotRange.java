package org.vexor.turbine.store;

/// The part of a segment that contains a slot's records, interleaved with those of other slots.
///
/// @param first offset of the first record
/// @param end offset after the last record
record SlotRange(long slot, int first, int end, int shreds) {}
