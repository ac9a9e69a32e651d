package org.vexor.serve.stream.geyser;

/// Locates a batch of entries: its slot, the version of that slot's block (`bankId`), and the
/// indexes of its first and last shred.
record Position(long slot, long bankId, int firstShred, int lastShred) {}
