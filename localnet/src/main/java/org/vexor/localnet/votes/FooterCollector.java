package org.vexor.localnet.votes;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlsAggregate;
import org.vexor.solana.entry.FinalCertificate;
import org.vexor.solana.entry.NotarReward;
import org.vexor.solana.entry.SkipReward;
import org.vexor.solana.transaction.Octets;
import org.vexor.votor.VotorListener;

/// Collects one node's finality proof and reward certificates for its block footers. Written by the
/// voter's thread, and readable from any thread.
public final class FooterCollector implements VotorListener {
  /// A footer rewards the votes of the slot this far back (agave votor-messages,
  /// reward_certificate).
  private static final long REWARD_SLOTS = 8;

  private static final int RETAINED_SLOTS = 64;

  private final Hearer listener;
  private final ConcurrentSkipListMap<Long, Certificate> notarized = new ConcurrentSkipListMap<>();
  private final ConcurrentSkipListMap<Long, Certificate> skipped = new ConcurrentSkipListMap<>();
  private volatile Optional<Finality> last = Optional.empty();

  /// A listener for consensus events. Called on the voter's thread, so it must not block.
  public interface Hearer {
    /// Called when a block is finalized, which also finalizes its ancestors.
    void finalized(Finality finality);

    /// Called when the window starting at `slot` may be built on `parent`.
    void parentReady(long slot, BlockRef parent);

    /// Called for a skip certificate.
    void skipped(long slot);

    /// Called for a notarize certificate.
    void notarized(Certificate certificate);
  }

  public FooterCollector(Hearer listener) {
    this.listener = listener;
  }

  @Override
  public void finalized(Finality finality) {
    last = Optional.of(finality);
    listener.finalized(finality);
  }

  @Override
  public void parentReady(long slot, BlockRef parent) {
    listener.parentReady(slot, parent);
  }

  @Override
  public void certified(Certificate certificate) {
    switch (certificate.kind()) {
      case NOTARIZE -> {
        store(notarized, certificate);
        listener.notarized(certificate);
      }
      case SKIP -> {
        store(skipped, certificate);
        listener.skipped(certificate.slot());
      }
      default -> {}
    }
  }

  private static void store(
      ConcurrentSkipListMap<Long, Certificate> bySlot, Certificate certificate) {
    bySlot.put(certificate.slot(), certificate);
    bySlot.headMap(certificate.slot() - RETAINED_SLOTS).clear();
  }

  /// Returns the footer for a block that this node is producing.
  ///
  /// @param producerTimeNs Unix time in nanoseconds
  public Footer footer(long slot, Hash bankHash, long producerTimeNs, String agent) {
    long rewarded = slot - REWARD_SLOTS;
    return new Footer(
        bankHash,
        producerTimeNs,
        agent,
        last.map(FooterCollector::proof),
        Optional.ofNullable(skipped.get(rewarded))
            .map(certificate -> new SkipReward(rewarded, aggregate(certificate))),
        Optional.ofNullable(notarized.get(rewarded))
            .map(
                certificate ->
                    new NotarReward(
                        rewarded, certificate.blockId().orElseThrow(), aggregate(certificate))));
  }

  private static FinalCertificate proof(Finality finality) {
    List<Certificate> proof = finality.proof();
    BlsAggregate finalized =
        proof.stream()
            .filter(certificate -> certificate.kind() != CertificateKind.NOTARIZE)
            .findFirst()
            .map(FooterCollector::aggregate)
            .orElseThrow();
    return new FinalCertificate(
        finality.block().slot(),
        finality.block().id(),
        finalized,
        proof.stream()
            .filter(certificate -> certificate.kind() == CertificateKind.NOTARIZE)
            .findFirst()
            .map(FooterCollector::aggregate));
  }

  private static BlsAggregate aggregate(Certificate certificate) {
    return new BlsAggregate(
        Octets.of(certificate.signature().compressed()), Octets.of(certificate.signers().bytes()));
  }
}
