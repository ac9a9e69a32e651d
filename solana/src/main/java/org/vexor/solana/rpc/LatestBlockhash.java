package org.vexor.solana.rpc;

import org.apiguardian.api.API;
import org.vexor.solana.Hash;

/// A recent blockhash and its expiry.
///
/// @param lastValidBlockHeight the last block height at which a transaction with it can land
/// @param slot the response's context slot
@API(status = API.Status.STABLE)
public record LatestBlockhash(Hash blockhash, long lastValidBlockHeight, long slot) {}
