package org.vexor.solana.transaction;

import org.vexor.solana.Pubkey;

/// The accounts that a version 0 message loads from an address lookup table.
///
/// @param writableIndexes table indexes of one byte each
/// @param readonlyIndexes table indexes of one byte each
public record AddressLookup(Pubkey table, Octets writableIndexes, Octets readonlyIndexes) {}
