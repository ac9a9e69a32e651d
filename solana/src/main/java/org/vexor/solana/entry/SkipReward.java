package org.vexor.solana.entry;

import org.apiguardian.api.API;

/// The skip votes for an earlier slot, included in a footer so that the voters are rewarded.
///
/// @param slot eight slots before the containing block
/// @param votes the aggregated votes
@API(status = API.Status.STABLE)
public record SkipReward(long slot, BlsAggregate votes) {}
