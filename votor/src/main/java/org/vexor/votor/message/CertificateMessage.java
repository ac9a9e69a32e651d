package org.vexor.votor.message;

import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.Signers;

/// A received certificate whose signature and bitmap are not yet parsed. Immutable.
public final class CertificateMessage implements VotorMessage {
  private final CertificateKind kind;
  private final long slot;
  private final Optional<Hash> blockId;
  private final byte[] signature;
  private final byte[] signers;
  private final int shredVersion;

  CertificateMessage(
      CertificateKind kind,
      long slot,
      Optional<Hash> blockId,
      byte[] ownedSignature,
      byte[] ownedSigners,
      int shredVersion) {
    this.kind = kind;
    this.slot = slot;
    this.blockId = blockId;
    this.signature = ownedSignature;
    this.signers = ownedSigners;
    this.shredVersion = shredVersion;
  }

  /// Returns the certificate type.
  public CertificateKind kind() {
    return kind;
  }

  /// Returns the block id, for types that refer to a block.
  public Optional<Hash> blockId() {
    return blockId;
  }

  /// Parses the certificate, without verifying it, in about 0.1 ms. Empty if the signature or
  /// bitmap is malformed.
  public Optional<Certificate> certificate() {
    return Signers.parse(signers)
        .flatMap(
            ranks ->
                BlsSignature.parse(signature)
                    .map(aggregate -> new Certificate(kind, slot, blockId, aggregate, ranks)));
  }

  @Override
  public long slot() {
    return slot;
  }

  @Override
  public int shredVersion() {
    return shredVersion;
  }

  @Override
  public String toString() {
    return kind + " " + slot + blockId.map(id -> " " + id).orElse("");
  }
}
