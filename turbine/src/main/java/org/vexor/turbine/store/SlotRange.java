package org.vexor.turbine.store;

/// The byte range of a segment file that contains all records of one slot. Records of other slots
/// may lie in between.
///
/// @param first the file offset of the slot's first record
/// @param end the file offset after the slot's last record
/// @param shreds the number of the slot's shreds in the range
record SlotRange(long slot, int first, int end, int shreds) {}
