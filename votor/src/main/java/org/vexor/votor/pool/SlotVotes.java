package org.vexor.votor.pool;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.vexor.solana.Hash;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.CastVotes;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.Signers;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.votor.message.VoteMessage;

/// The votes of one slot, tallied by vote type and block. Validators are identified by rank, their
/// index in the validator set. Signatures are verified lazily: claimed stake counts all votes, and
/// verified stake only those whose signatures have been checked.
final class SlotVotes {
  /// The share of the total stake that makes a slot safe to skip, or by itself makes a block safe
  /// to notarize.
  private static final int SAFE_PERCENT = 40;

  /// A block with only this share of the stake is also safe to notarize, if its votes and the skip
  /// votes together reach [#NOTARIZE_PLUS_SKIP_PERCENT].
  private static final int MIN_NOTARIZE_PERCENT = 20;

  private static final int NOTARIZE_PLUS_SKIP_PERCENT = 60;

  private final long slot;
  private final RankMap ranks;
  private final int shredVersion;
  private final Map<Integer, CastVotes> votesByRank = new HashMap<>();
  private final Map<Vote, VoteTally> tallies = new LinkedHashMap<>();
  private final Set<Hash> safeToNotarizeBlocks = new HashSet<>();
  private boolean safeToSkip;

  SlotVotes(long slot, RankMap ranks, int shredVersion) {
    this.slot = slot;
    this.ranks = ranks;
    this.shredVersion = shredVersion;
  }

  RankMap ranks() {
    return ranks;
  }

  /// Adds a vote, unless it repeats or conflicts with an earlier vote of the same validator.
  CastVotes.Joining add(int rank, VoteMessage message) {
    CastVotes.Joining result =
        votesByRank.computeIfAbsent(rank, _ -> new CastVotes()).add(message.vote());
    if (result == CastVotes.Joining.NEW) {
      tallies
          .computeIfAbsent(message.vote(), vote -> new VoteTally(vote, ranks, shredVersion))
          .add(rank, message);
    }
    return result;
  }

  private Optional<VoteTally> tally(VoteKind kind, Optional<Hash> block) {
    return Optional.ofNullable(tallies.get(new Vote(kind, slot, block)));
  }

  /// Aggregates a certificate if enough stake has voted for it. Signatures are verified only once
  /// the claimed stake reaches the certificate's threshold.
  ///
  /// @param forged receives the votes found to have invalid signatures, keyed by the voter's rank
  Optional<Certificate> certify(
      CertificateKind kind, Optional<Hash> block, Map<Integer, Vote> forged) {
    List<VoteTally> contributing = new ArrayList<>();
    tally(kind.votes(), block).ifPresent(contributing::add);
    kind.fallbacks()
        .flatMap(fallbackKind -> tally(fallbackKind, block))
        .ifPresent(contributing::add);
    if (!isReached(kind, contributing.stream().mapToLong(VoteTally::claimedStake).sum())) {
      return Optional.empty();
    }
    contributing.forEach(contribution -> verify(contribution, forged));
    if (!isReached(kind, contributing.stream().mapToLong(VoteTally::verifiedStake).sum())) {
      return Optional.empty();
    }
    BlsSignature aggregate =
        BlsSignature.sum(
                contributing.stream()
                    .flatMap(contribution -> contribution.aggregate().stream())
                    .toList())
            .orElseThrow();
    return Optional.of(
        new Certificate(
            kind,
            slot,
            block,
            aggregate,
            Signers.of(
                signers(contributing, kind.votes()),
                kind.fallbacks()
                    .map(fallbackKind -> signers(contributing, fallbackKind))
                    .orElseGet(BitSet::new))));
  }

  private boolean isReached(CertificateKind kind, long stake) {
    return kind.isReached(stake, ranks.totalStake());
  }

  private static BitSet signers(List<VoteTally> contributing, VoteKind kind) {
    return contributing.stream()
        .filter(contribution -> contribution.vote().kind() == kind)
        .findFirst()
        .map(VoteTally::verifiedRanks)
        .orElseGet(BitSet::new);
  }

  private static void verify(VoteTally tally, Map<Integer, Vote> forged) {
    tally.verify().forEach(rank -> forged.put(rank, tally.vote()));
  }

  /// Appends the safe-to-notarize and safe-to-skip events whose conditions have become true. There
  /// are none until this node has voted in the slot.
  ///
  /// @param rank this node's rank
  /// @param forged receives the votes found to have invalid signatures, keyed by the voter's rank
  void checkFallbacks(int rank, List<PoolEvent> events, Map<Integer, Vote> forged) {
    CastVotes ownVotes = votesByRank.get(rank);
    if (ownVotes == null || !ownVotes.hasVoted()) {
      return;
    }
    for (VoteTally tally : notarizations().toList()) {
      Hash block = tally.vote().blockId().orElseThrow();
      if (!ownVotes.notarized().equals(Optional.of(block))
          && !safeToNotarizeBlocks.contains(block)
          && isSafeToNotarize(tally)) {
        verify(tally, forged);
        tally(VoteKind.SKIP, Optional.empty()).ifPresent(skipTally -> verify(skipTally, forged));
        if (isSafeToNotarize(tally)) {
          safeToNotarizeBlocks.add(block);
          events.add(new PoolEvent.SafeToNotarize(new BlockRef(slot, block)));
        }
      }
    }
    if (ownVotes.notarized().isPresent() && !safeToSkip && isSafeToSkip()) {
      List.copyOf(tallies.values()).forEach(tally -> verify(tally, forged));
      if (isSafeToSkip()) {
        safeToSkip = true;
        events.add(new PoolEvent.SafeToSkip(slot));
      }
    }
  }

  private Stream<VoteTally> notarizations() {
    return tallies.values().stream().filter(tally -> tally.vote().kind() == VoteKind.NOTARIZE);
  }

  private long skipStake() {
    return tally(VoteKind.SKIP, Optional.empty()).map(VoteTally::claimedStake).orElse(0L);
  }

  private boolean isSafeToNotarize(VoteTally block) {
    long stake = block.claimedStake();
    return isAtLeast(stake, SAFE_PERCENT)
        || (isAtLeast(stake, MIN_NOTARIZE_PERCENT)
            && isAtLeast(stake + skipStake(), NOTARIZE_PLUS_SKIP_PERCENT));
  }

  /// Returns whether enough stake has voted to skip, or for blocks other than the one with the most
  /// stake.
  private boolean isSafeToSkip() {
    long notarizeStake = notarizations().mapToLong(VoteTally::claimedStake).sum();
    long leadingBlockStake = notarizations().mapToLong(VoteTally::claimedStake).max().orElse(0);
    return isAtLeast(skipStake() + notarizeStake - leadingBlockStake, SAFE_PERCENT);
  }

  private boolean isAtLeast(long stake, int percent) {
    return CertificateKind.isAtLeast(stake, percent, ranks.totalStake());
  }
}
