package org.vexor.solana.entry;

/// The skip votes for an earlier slot, included in a footer so that the voters are rewarded.
///
/// @param slot eight slots before the containing block
/// @param votes the aggregated votes
public record SkipReward(long slot, BlsAggregate votes) {}
