package org.vexor.localnet;

/// The finalization of a slot. Times are from its first shred.
///
/// @param finalOn the number of nodes that finalized it
/// @param medianNs the time until half of them had
/// @param longestNs the time until all of them had
/// @param isFast whether all of them used fast finalization, with one round of votes
public record SlotFinality(int finalOn, long medianNs, long longestNs, boolean isFast) {}
