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

/// All votes and certificates of a node, from the last final slot on. One thread.
public final class VotePool {
  /// Votes further ahead of the newest slot that can be built on are nobody's yet.
  private static final int MOST_AHEAD = 40;

  private final int shredVersion;
  private final LongFunction<Optional<RankMap>> ranks;
  private final Pubkey self;
  private final TreeMap<Long, SlotVotes> votes = new TreeMap<>();
  private final CertificateShelf certificates;
  private final List<PoolEvent> events = new ArrayList<>();

  /// @param ranks by slot; empty while they are not known
  /// @param self whose votes decide what is safe to say besides them
  /// @param root a block that is final; with a negative slot when none is known
  public VotePool(
      int shredVersion, LongFunction<Optional<RankMap>> ranks, Pubkey self, BlockRef root) {
    this.shredVersion = shredVersion;
    this.ranks = ranks;
    this.self = self;
    this.certificates = new CertificateShelf(root, events);
  }

  /// Takes a vote.
  ///
  /// @param sender who proved to have sent it: votes are not passed on
  public PoolVerdict add(Pubkey sender, VoteMessage message) {
    long slot = message.slot();
    if (message.shredVersion() != shredVersion) {
      return PoolVerdict.WRONG_SHRED_VERSION;
    }
    if (slot <= certificates.root().slot()) {
      return PoolVerdict.TOO_OLD;
    }
    long newest = certificates.newest();
    if (newest >= 0 && slot > newest + MOST_AHEAD) {
      return PoolVerdict.TOO_NEW;
    }
    Optional<RankMap> map = ranks.apply(slot);
    if (map.isEmpty()) {
      return PoolVerdict.NO_RANKS;
    }
    OptionalInt rank = map.get().rankOf(sender);
    if (rank.isEmpty()) {
      return PoolVerdict.NOT_STAKED;
    }
    if (message.rank().isPresent() && message.rank().getAsInt() != rank.getAsInt()) {
      return PoolVerdict.WRONG_RANK;
    }
    SlotVotes all = votes.computeIfAbsent(slot, _ -> new SlotVotes(slot, map.get(), shredVersion));
    return switch (all.add(rank.getAsInt(), message)) {
      case REPEATED -> PoolVerdict.KNOWN;
      case CONTRADICTING -> PoolVerdict.CONTRADICTING;
      case NEW -> {
        count(all, message.vote());
        yield PoolVerdict.TAKEN;
      }
    };
  }

  /// What a new vote changes.
  private void count(SlotVotes all, Vote vote) {
    Map<Integer, Vote> forged = new HashMap<>();
    for (CertificateKind kind : CertificateKind.values()) {
      boolean counts =
          kind.votes() == vote.kind() || kind.fallbacks().equals(Optional.of(vote.kind()));
      if (counts && isWanted(kind, vote)) {
        all.certify(kind, vote.blockId(), forged).ifPresent(made -> accept(made, all.ranks()));
      }
    }
    OptionalInt own = all.ranks().rankOf(self);
    if (own.isPresent()) {
      all.findSafe(own.getAsInt(), events, forged);
    }
    forged.forEach(
        (rank, what) ->
            events.add(new PoolEvent.Forged(all.ranks().validators().get(rank).identity(), what)));
  }

  /// Nothing more is to be proved of a final slot, and who notarized needs no fallback.
  private boolean isWanted(CertificateKind kind, Vote vote) {
    return vote.slot() > certificates.root().slot()
        && !certificates.has(kind, vote.slot(), vote.blockId())
        && !(kind == CertificateKind.NOTARIZE_FALLBACK
            && certificates.has(CertificateKind.NOTARIZE, vote.slot(), vote.blockId()));
  }

  /// Takes a certificate; reads it only when it tells something new.
  public PoolVerdict add(CertificateMessage message) {
    if (message.shredVersion() != shredVersion) {
      return PoolVerdict.WRONG_SHRED_VERSION;
    }
    PoolVerdict verdict = look(message.kind(), message.slot(), message.blockId());
    return verdict == PoolVerdict.TAKEN
        ? message.certificate().map(this::check).orElse(PoolVerdict.FORGED)
        : verdict;
  }

  /// Takes a certificate that came by another way, such as a block's footer.
  public PoolVerdict add(Certificate certificate) {
    PoolVerdict verdict = look(certificate.kind(), certificate.slot(), certificate.blockId());
    return verdict == PoolVerdict.TAKEN ? check(certificate) : verdict;
  }

  /// Whether a certificate would tell something new, before anybody reads its signature.
  public PoolVerdict look(CertificateKind kind, long slot, Optional<Hash> block) {
    long root = certificates.root().slot();
    if (slot <= root) {
      return PoolVerdict.TOO_OLD;
    }

    return certificates.has(kind, slot, block) ? PoolVerdict.KNOWN : PoolVerdict.TAKEN;
  }

  private PoolVerdict check(Certificate certificate) {
    Optional<RankMap> map = ranks.apply(certificate.slot());
    if (map.isEmpty()) {
      return PoolVerdict.NO_RANKS;
    }
    CertificateCheck check = certificate.check(map.get(), shredVersion);
    return switch (check.verdict()) {
      case VALID -> {
        accept(certificate, map.get());
        yield PoolVerdict.TAKEN;
      }
      case TOO_LITTLE_STAKE -> PoolVerdict.TOO_LITTLE_STAKE;
      case UNKNOWN_RANK, WRONG_VOTES, FORGED -> PoolVerdict.FORGED;
    };
  }

  private void accept(Certificate certificate, RankMap map) {
    certificates.add(certificate, map, events);
    votes.headMap(certificates.root().slot(), true).clear();
  }

  /// The last block known to be final.
  public BlockRef root() {
    return certificates.root();
  }

  /// Whether `slot` can be built on `parent`.
  public boolean isReady(long slot, BlockRef parent) {
    return certificates.isReady(slot, parent);
  }

  /// Certificates from the last final slot on, for those who missed them.
  public List<Certificate> certificates() {
    return certificates.all();
  }

  /// What happened since the last call.
  public List<PoolEvent> drain() {
    List<PoolEvent> drained = List.copyOf(events);
    events.clear();
    return drained;
  }
}
