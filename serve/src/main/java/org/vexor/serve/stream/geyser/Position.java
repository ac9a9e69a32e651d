package org.vexor.serve.stream.geyser;

/// The block and the shreds of a batch.
record Position(long slot, long bankId, int firstShred, int lastShred) {}
