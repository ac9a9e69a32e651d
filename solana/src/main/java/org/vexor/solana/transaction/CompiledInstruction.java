package org.vexor.solana.transaction;

import org.apiguardian.api.API;

/// An instruction in a message, which refers to accounts by index: the static keys, then the
/// writable and the read-only accounts of all lookup tables.
///
/// @param programIndex 0..255
/// @param accountIndexes one byte each
@API(status = API.Status.STABLE)
public record CompiledInstruction(int programIndex, Octets accountIndexes, Octets data) {}
