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

/// Stores verified certificates, and derives finality and parent-ready events from them.
final class CertificateShelf {
  private final TreeMap<Long, List<Certificate>> bySlot = new TreeMap<>();
  private final ParentTracker parents;
  private BlockRef root;
  private long newest;

  CertificateShelf(BlockRef root, List<PoolEvent> events) {
    this.root = root;
    this.newest = root.slot();
    this.parents = new ParentTracker(root, events);
  }

  boolean has(CertificateKind kind, long slot, Optional<Hash> block) {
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
    newest = Math.max(newest, slot);
    events.add(new PoolEvent.Certified(certificate));
    certificate.block().ifPresent(block -> parents.certified(block, events));
    if (certificate.kind() == CertificateKind.SKIP) {
      parents.skipped(slot, events);
    }
    proof(slot).filter(_ -> slot > root.slot()).ifPresent(proof -> finish(proof, ranks, events));
  }

  /// Returns the certificates that finalize a slot: fast-finalize alone, or finalize with notarize.
  private Optional<List<Certificate>> proof(long slot) {
    return find(CertificateKind.FAST_FINALIZE, slot)
        .map(List::of)
        .or(
            () ->
                find(CertificateKind.FINALIZE, slot)
                    .flatMap(
                        last ->
                            find(CertificateKind.NOTARIZE, slot)
                                .map(block -> List.of(last, block))));
  }

  private void finish(List<Certificate> proof, RankMap ranks, List<PoolEvent> events) {
    Certificate last = proof.getFirst();
    root = proof.getLast().block().orElseThrow();
    long stake = ranks.stakeOf(last.signers().votes());
    boolean isFast = last.kind() == CertificateKind.FAST_FINALIZE;
    events.add(
        new PoolEvent.Finalized(new Finality(root, isFast, stake, ranks.totalStake(), proof)));
    bySlot.headMap(root.slot()).clear();
    parents.forgetBefore(root.slot());
  }

  BlockRef root() {
    return root;
  }

  /// Returns the highest slot with a certificate.
  long newest() {
    return newest;
  }

  boolean isReady(long slot, BlockRef parent) {
    return parents.isReady(slot, parent);
  }

  List<Certificate> all() {
    return bySlot.values().stream().flatMap(List::stream).toList();
  }
}
