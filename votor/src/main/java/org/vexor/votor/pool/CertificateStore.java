package org.vexor.votor.pool;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.certificate.RankMap;

/// Stores verified certificates, and derives finality and parent-ready events from them. The
/// methods append the events that they produce to their `events` parameter.
final class CertificateStore {
  private final TreeMap<Long, List<Certificate>> bySlot = new TreeMap<>();
  private final ParentTracker parents;
  private BlockRef root;
  private long highestSlot;

  CertificateStore(BlockRef root, List<PoolEvent> events) {
    this.root = root;
    this.highestSlot = root.slot();
    this.parents = new ParentTracker(root, events);
  }

  boolean contains(CertificateKind kind, long slot, Optional<Hash> block) {
    return bySlot.getOrDefault(slot, List.of()).stream()
        .anyMatch(each -> each.kind() == kind && each.blockId().equals(block));
  }

  private Optional<Certificate> find(CertificateKind kind, long slot) {
    return bySlot.getOrDefault(slot, List.of()).stream()
        .filter(each -> each.kind() == kind)
        .findFirst();
  }

  void add(Certificate certificate, RankMap ranks, List<PoolEvent> events) {
    long slot = certificate.slot();
    bySlot.computeIfAbsent(slot, _ -> new ArrayList<>()).add(certificate);
    highestSlot = Math.max(highestSlot, slot);
    events.add(new PoolEvent.Certified(certificate));
    certificate.block().ifPresent(block -> parents.onCertified(block, events));
    if (certificate.kind() == CertificateKind.SKIP) {
      parents.skipped(slot, events);
    }
    finalityProof(slot)
        .filter(_ -> slot > root.slot())
        .ifPresent(finalityProof -> advanceRoot(finalityProof, ranks, events));
  }

  /// Returns the certificates that prove a slot finalized, if they are present: a fast-finalize
  /// certificate alone, or a finalize certificate followed by a notarize certificate.
  private Optional<List<Certificate>> finalityProof(long slot) {
    return find(CertificateKind.FAST_FINALIZE, slot)
        .map(List::of)
        .or(
            () ->
                find(CertificateKind.FINALIZE, slot)
                    .flatMap(
                        finalizing ->
                            find(CertificateKind.NOTARIZE, slot)
                                .map(block -> List.of(finalizing, block))));
  }

  /// Makes the block that `finalityProof` finalizes the new root, and discards older state.
  private void advanceRoot(List<Certificate> finalityProof, RankMap ranks, List<PoolEvent> events) {
    Certificate finalizing = finalityProof.getFirst();
    root = finalityProof.getLast().block().orElseThrow();
    long stake = ranks.stakeOf(finalizing.signers().votes());
    boolean isFast = finalizing.kind() == CertificateKind.FAST_FINALIZE;
    events.add(
        new PoolEvent.Finalized(
            new Finality(root, isFast, stake, ranks.totalStake(), finalityProof)));
    bySlot.headMap(root.slot()).clear();
    parents.forgetBefore(root.slot());
  }

  /// Returns the last finalized block.
  BlockRef root() {
    return root;
  }

  /// Returns the highest slot that has a certificate, or the initial root's slot if that is higher.
  long highestSlot() {
    return highestSlot;
  }

  /// Returns whether `parent` is a valid parent for a block in `slot`.
  boolean isReady(long slot, BlockRef parent) {
    return parents.isReady(slot, parent);
  }

  List<Certificate> all() {
    return bySlot.values().stream().flatMap(List::stream).toList();
  }
}
