package org.vexor.solana.transaction;

/// An instruction in a message, which refers to accounts by index: the static keys, then the
/// writable and the read-only accounts of all lookup tables.
///
/// @param programIndex 0..255
/// @param accountIndexes one byte each
public record CompiledInstruction(int programIndex, Octets accountIndexes, Octets data) {}
