package org.vexor.votor.pool;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateCheck;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.Vote;
import org.vexor.votor.message.CertificateMessage;
import org.vexor.votor.message.VoteMessage;

/// Holds votes and certificates from the last finalized slot on, and derives [PoolEvent]s from
/// them. Not thread-safe.
public final class VotePool {
  /// The number of slots by which a vote may be ahead of the highest slot that has a certificate.
  private static final int MAX_SLOTS_AHEAD = 40;

  private final int shredVersion;
  private final LongFunction<Optional<RankMap>> ranks;
  private final Pubkey self;
  private final TreeMap<Long, SlotVotes> votes = new TreeMap<>();
  private final CertificateStore certificates;
  private final List<PoolEvent> events = new ArrayList<>();

  /// Creates an empty pool.
  ///
  /// @param ranks returns the validator set for a slot, or empty if it is not known yet
  /// @param self this node's identity; safe-to-notarize and safe-to-skip events depend on its votes
  /// @param root the last finalized block, or one with a negative slot if none is known
  public VotePool(
      int shredVersion, LongFunction<Optional<RankMap>> ranks, Pubkey self, BlockRef root) {
    this.shredVersion = shredVersion;
    this.ranks = ranks;
    this.self = self;
    this.certificates = new CertificateStore(root, events);
  }

  /// Adds a vote.
  ///
  /// @param sender the authenticated peer, which is the voter because votes are never relayed
  public PoolVerdict add(Pubkey sender, VoteMessage message) {
    long slot = message.slot();
    if (message.shredVersion() != shredVersion) {
      return PoolVerdict.WRONG_SHRED_VERSION;
    }
    if (slot <= certificates.root().slot()) {
      return PoolVerdict.TOO_OLD;
    }
    long highestCertifiedSlot = certificates.highestSlot();
    if (highestCertifiedSlot >= 0 && slot > highestCertifiedSlot + MAX_SLOTS_AHEAD) {
      return PoolVerdict.TOO_NEW;
    }
    Optional<RankMap> rankMap = ranks.apply(slot);
    if (rankMap.isEmpty()) {
      return PoolVerdict.NO_RANKS;
    }
    OptionalInt rank = rankMap.get().rankOf(sender);
    if (rank.isEmpty()) {
      return PoolVerdict.NOT_STAKED;
    }
    if (message.rank().isPresent() && message.rank().getAsInt() != rank.getAsInt()) {
      return PoolVerdict.WRONG_RANK;
    }
    SlotVotes slotVotes =
        votes.computeIfAbsent(slot, _ -> new SlotVotes(slot, rankMap.get(), shredVersion));
    return switch (slotVotes.add(rank.getAsInt(), message)) {
      case REPEATED -> PoolVerdict.KNOWN;
      case CONTRADICTING -> PoolVerdict.CONTRADICTING;
      case NEW -> {
        onNewVote(slotVotes, message.vote());
        yield PoolVerdict.TAKEN;
      }
    };
  }

  /// Creates the certificates and events that a new vote enables.
  private void onNewVote(SlotVotes slotVotes, Vote vote) {
    Map<Integer, Vote> forged = new HashMap<>();
    for (CertificateKind kind : CertificateKind.values()) {
      boolean contributes =
          kind.votes() == vote.kind() || kind.fallbacks().equals(Optional.of(vote.kind()));
      if (contributes && isNeeded(kind, vote)) {
        slotVotes
            .certify(kind, vote.blockId(), forged)
            .ifPresent(certificate -> accept(certificate, slotVotes.ranks()));
      }
    }
    OptionalInt ownRank = slotVotes.ranks().rankOf(self);
    if (ownRank.isPresent()) {
      slotVotes.checkFallbacks(ownRank.getAsInt(), events, forged);
    }
    forged.forEach(
        (rank, forgedVote) ->
            events.add(
                new PoolEvent.Forged(
                    slotVotes.ranks().validators().get(rank).identity(), forgedVote)));
  }

  /// Returns whether the pool still needs a certificate of this kind for the vote's slot and block.
  /// A notarize certificate makes a notarize-fallback certificate unnecessary.
  private boolean isNeeded(CertificateKind kind, Vote vote) {
    return vote.slot() > certificates.root().slot()
        && !certificates.contains(kind, vote.slot(), vote.blockId())
        && !(kind == CertificateKind.NOTARIZE_FALLBACK
            && certificates.contains(CertificateKind.NOTARIZE, vote.slot(), vote.blockId()));
  }

  /// Adds a received certificate, which is parsed and verified only if it is new.
  public PoolVerdict add(CertificateMessage message) {
    if (message.shredVersion() != shredVersion) {
      return PoolVerdict.WRONG_SHRED_VERSION;
    }
    PoolVerdict verdict = look(message.kind(), message.slot(), message.blockId());
    return verdict == PoolVerdict.TAKEN
        ? message.certificate().map(this::check).orElse(PoolVerdict.FORGED)
        : verdict;
  }

  /// Verifies and adds a certificate that did not arrive as a datagram, such as one from a block
  /// footer.
  public PoolVerdict add(Certificate certificate) {
    PoolVerdict verdict = look(certificate.kind(), certificate.slot(), certificate.blockId());
    return verdict == PoolVerdict.TAKEN ? check(certificate) : verdict;
  }

  /// Checks whether a certificate would be new, without adding it, so that callers can avoid
  /// parsing the signature of one that is not.
  ///
  /// @return [PoolVerdict#TAKEN] if it would be new, otherwise [PoolVerdict#KNOWN] or
  ///   [PoolVerdict#TOO_OLD]
  public PoolVerdict look(CertificateKind kind, long slot, Optional<Hash> block) {
    long root = certificates.root().slot();
    if (slot <= root) {
      return PoolVerdict.TOO_OLD;
    }

    return certificates.contains(kind, slot, block) ? PoolVerdict.KNOWN : PoolVerdict.TAKEN;
  }

  private PoolVerdict check(Certificate certificate) {
    Optional<RankMap> rankMap = ranks.apply(certificate.slot());
    if (rankMap.isEmpty()) {
      return PoolVerdict.NO_RANKS;
    }
    CertificateCheck check = certificate.check(rankMap.get(), shredVersion);
    return switch (check.verdict()) {
      case VALID -> {
        accept(certificate, rankMap.get());
        yield PoolVerdict.TAKEN;
      }
      case TOO_LITTLE_STAKE -> PoolVerdict.TOO_LITTLE_STAKE;
      case UNKNOWN_RANK, WRONG_VOTES, FORGED -> PoolVerdict.FORGED;
    };
  }

  private void accept(Certificate certificate, RankMap rankMap) {
    certificates.add(certificate, rankMap, events);
    votes.headMap(certificates.root().slot(), true).clear();
  }

  /// Returns the last finalized block.
  public BlockRef root() {
    return certificates.root();
  }

  /// Returns whether `parent` is a valid parent for a block in `slot`.
  public boolean isReady(long slot, BlockRef parent) {
    return certificates.isReady(slot, parent);
  }

  /// Returns the certificates from the last finalized slot on, for retransmission.
  public List<Certificate> certificates() {
    return certificates.all();
  }

  /// Returns and clears the pending events.
  public List<PoolEvent> drain() {
    List<PoolEvent> drained = List.copyOf(events);
    events.clear();
    return drained;
  }
}
