package org.vexor.serve.stream.geyser;

/// Where a batch lies.
///
/// @param bankId 0 in `SubscribeDeshred`
record Position(long slot, long bankId, int firstShred, int lastShred) {}
