package org.vexor.votor;

import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.RankMap;
import org.vexor.votor.voter.VoteHistory;

/// The configuration of a Votor node.
///
/// @param identity the node's identity
/// @param ranks the validator set by slot, or empty while unknown; must be thread-safe
/// @param slotTimeNs the slot duration by slot
/// @param root the finalized block to start from, or [#NOTHING_KNOWN] for a listener
/// @param voter empty for a node that only listens
public record VotorSetup(
    Pubkey identity,
    int shredVersion,
    LongFunction<Optional<RankMap>> ranks,
    LongUnaryOperator slotTimeNs,
    BlockRef root,
    Optional<VotingRights> voter) {
  /// A root for a listener that takes the cluster's position from its first certificate.
  public static final BlockRef NOTHING_KNOWN = new BlockRef(-1, Hash.ZERO);

  private static final long SLOT_NS = 250_000_000;

  /// The credentials and state needed to vote.
  ///
  /// @param key the BLS key of the vote account's authorized voter
  /// @param history closed by the caller
  public record VotingRights(BlsSecretKey key, VoteHistory history) {}

  /// Configures a non-voting node, with 250 ms slots.
  public static VotorSetup listener(
      Pubkey identity, int shredVersion, LongFunction<Optional<RankMap>> ranks, BlockRef root) {
    return new VotorSetup(identity, shredVersion, ranks, _ -> SLOT_NS, root, Optional.empty());
  }

  /// Returns a copy that also votes.
  public VotorSetup withVoter(BlsSecretKey key, VoteHistory history) {
    return new VotorSetup(
        identity,
        shredVersion,
        ranks,
        slotTimeNs,
        root,
        Optional.of(new VotingRights(key, history)));
  }

  /// Returns a copy with other slot durations.
  public VotorSetup withSlotTime(LongUnaryOperator nanosecondsBySlot) {
    return new VotorSetup(identity, shredVersion, ranks, nanosecondsBySlot, root, voter);
  }
}
