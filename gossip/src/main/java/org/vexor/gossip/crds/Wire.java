package org.vexor.gossip.crds;

import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.transaction.Octets;

/// Reads keys, hashes, signatures and byte strings from a [WireReader]. If the reader fails, the
/// result is all zeros or empty.
public final class Wire {
  private Wire() {}

  public static Pubkey pubkey(WireReader in) {
    long offset = in.skip(Pubkey.LENGTH);
    return in.ok() ? Pubkey.of(in.segment(), offset) : Pubkey.ZERO;
  }

  public static Hash hash(WireReader in) {
    long offset = in.skip(Hash.LENGTH);
    return in.ok() ? Hash.of(in.segment(), offset) : Hash.ZERO;
  }

  public static Signature signature(WireReader in) {
    byte[] bytes = new byte[Signature.LENGTH];
    in.bytes(bytes);
    return Signature.of(bytes);
  }

  static Octets octets(WireReader in, int length) {
    byte[] bytes = new byte[in.ok() ? length : 0];
    in.bytes(bytes);
    return Octets.of(bytes);
  }
}
