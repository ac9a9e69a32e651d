package org.vexor.solana.entry;

import org.apiguardian.api.API;
import org.vexor.solana.Hash;

/// The notarize votes for an earlier block, included in a footer so that the voters are rewarded.
///
/// @param slot eight slots before the containing block
/// @param blockId the block voted for
/// @param votes the aggregated votes
@API(status = API.Status.STABLE)
public record NotarReward(long slot, Hash blockId, BlsAggregate votes) {}
