package org.vexor.solana.bls;

import java.util.Optional;
import supranational.blst.P1;
import supranational.blst.P1_Affine;

/// Aggregates the public keys of validators that signed the same message. Not thread-safe.
public final class KeySum {
  private final P1 sum;

  private KeySum(P1 sum) {
    this.sum = sum;
  }

  /// Creates an empty aggregate.
  public KeySum() {
    this(new P1());
  }

  /// Adds a key, whose proof of possession must have been verified.
  public void add(BlsPublicKey key) {
    sum.add(key.point());
  }

  /// Adds all keys of another aggregate.
  public void add(KeySum other) {
    sum.add(other.sum);
  }

  /// Returns a new aggregate with one more key.
  public KeySum with(BlsPublicKey key) {
    return new KeySum(sum.dup().add(key.point()));
  }

  /// Returns a new aggregate without the keys of `other`, which must be a subset. This is the fast
  /// way to aggregate nearly all keys.
  public KeySum without(KeySum other) {
    return new KeySum(sum.dup().add(other.sum.dup().neg()));
  }

  /// Returns the aggregate key, or empty if it is the point at infinity, as it is without any keys.
  public Optional<BlsPublicKey> key() {
    P1_Affine point = sum.to_affine();
    return point.is_inf() ? Optional.empty() : Optional.of(new BlsPublicKey(point));
  }
}
