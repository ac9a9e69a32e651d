package org.vexor.solana.transaction;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// The accounts that a version 0 message loads from an address lookup table.
///
/// @param writableIndexes table indexes of one byte each
/// @param readonlyIndexes table indexes of one byte each
@API(status = API.Status.STABLE)
public record AddressLookup(Pubkey table, Octets writableIndexes, Octets readonlyIndexes) {}
