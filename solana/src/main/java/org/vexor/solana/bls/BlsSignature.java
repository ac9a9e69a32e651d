package org.vexor.solana.bls;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import supranational.blst.P1_Affine;
import supranational.blst.P2;
import supranational.blst.P2_Affine;
import supranational.blst.Pairing;

/// A BLS signature, or an aggregate of signatures. Immutable.
@API(status = API.Status.STABLE)
public final class BlsSignature {
  /// The length of the compressed encoding, used in block footers.
  public static final int COMPRESSED_LENGTH = 96;

  /// The length of the uncompressed encoding, used in Votor messages.
  public static final int LENGTH = 192;

  static final String SIGNATURE_DOMAIN = "BLS_SIG_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_";
  static final String POSSESSION_DOMAIN = "BLS_POP_BLS12381G2_XMD:SHA-256_SSWU_RO_POP_";

  private static final int COMPRESSED_BIT = 0x80;

  static {
    BlsLibrary.load();
  }

  private final P2_Affine point;

  BlsSignature(P2 point) {
    this.point = point.to_affine();
  }

  private BlsSignature(P2_Affine point) {
    this.point = point;
  }

  /// Parses either encoding, according to its length.
  ///
  /// @return empty if it is not a point of the subgroup
  public static Optional<BlsSignature> parse(byte[] bytes) {
    boolean isCompressed = bytes.length == COMPRESSED_LENGTH;
    if ((!isCompressed && bytes.length != LENGTH)
        || ((bytes[0] & COMPRESSED_BIT) != 0) != isCompressed) {
      return Optional.empty();
    }
    try {
      var point = new P2_Affine(bytes);
      return point.in_group() ? Optional.of(new BlsSignature(point)) : Optional.empty();
    } catch (RuntimeException _) {
      return Optional.empty();
    }
  }

  /// Aggregates signatures; empty if there are none.
  public static Optional<BlsSignature> sum(Iterable<BlsSignature> signatures) {
    var sum = new P2();
    boolean any = false;
    for (BlsSignature each : signatures) {
      sum.add(each.point);
      any = true;
    }
    return any ? Optional.of(new BlsSignature(sum)) : Optional.empty();
  }

  /// Verifies this signature of `message` against a key or aggregate key.
  public boolean verifies(BlsPublicKey key, byte[] message) {
    return pairingCheck().add(key, message).isValid();
  }

  /// Verifies an aggregate over two messages, each with its own key or aggregate key.
  public boolean verifies(BlsPublicKey key, byte[] message, BlsPublicKey other, byte[] second) {
    return pairingCheck().add(key, message).add(other, second).isValid();
  }

  /// Verifies a proof of possession of `key` for a vote account, as the vote program does when the
  /// key is registered.
  public boolean provesPossession(BlsPublicKey key, Pubkey voteAccount) {
    return new PairingCheck(point, POSSESSION_DOMAIN)
        .add(key, BlsSecretKey.possessionMessage(voteAccount, key))
        .isValid();
  }

  private PairingCheck pairingCheck() {
    return new PairingCheck(point, SIGNATURE_DOMAIN);
  }

  /// Returns the uncompressed encoding.
  public byte[] bytes() {
    return point.serialize();
  }

  /// Returns the compressed encoding.
  public byte[] compressed() {
    return point.compress();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BlsSignature that && point.is_equal(that.point);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(point.compress());
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(compressed());
  }

  /// The pairing check: the product of e(key, H(message)) over all messages and e(-generator,
  /// signature) must be one.
  private static final class PairingCheck {
    private final Pairing product;
    private final String domain;

    private PairingCheck(P2_Affine signature, String domain) {
      this.domain = domain;
      product = new Pairing(true, domain);
      product.raw_aggregate(signature, new P1_Affine(P1_Affine.generator().to_jacobian().neg()));
    }

    private PairingCheck add(BlsPublicKey key, byte[] message) {
      product.raw_aggregate(new P2().hash_to(message, domain).to_affine(), key.point());
      return this;
    }

    private boolean isValid() {
      product.commit();
      return product.finalverify();
    }
  }
}
