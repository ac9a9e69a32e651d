package org.vexor.solana.cluster;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// An input entry of the leader schedule computation.
///
/// @param identity the leader's node identity
/// @param orderKey breaks ties between equal stakes: the vote account since SIMD-0180, previously
///   the identity
/// @param lamports the stake, unsigned
@API(status = API.Status.STABLE)
public record StakedLeader(Pubkey identity, Pubkey orderKey, long lamports) {}
