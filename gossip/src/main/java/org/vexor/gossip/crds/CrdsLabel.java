package org.vexor.gossip.crds;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// The key of a value in the CRDS table, which holds one value per label. It is comparable so that
/// hash maps stay logarithmic when an attacker generates colliding keys.
///
/// @param kind the value type
/// @param owner the signer
/// @param index distinguishes an owner's values of the same type
@API(status = API.Status.STABLE)
public record CrdsLabel(CrdsKind kind, Pubkey owner, int index) implements Comparable<CrdsLabel> {
  /// Compares all components. Written by hand because the record's generated `equals` is several
  /// times slower.
  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof CrdsLabel that
            && kind == that.kind
            && index == that.index
            && owner.equals(that.owner));
  }

  @Override
  public int hashCode() {
    return 31 * (31 * owner.hashCode() + kind.ordinal()) + index;
  }

  @Override
  public int compareTo(CrdsLabel other) {
    int byOwner = owner.compareTo(other.owner);
    int byKind = byOwner != 0 ? byOwner : kind.compareTo(other.kind);
    return byKind != 0 ? byKind : Integer.compare(index, other.index);
  }
}
