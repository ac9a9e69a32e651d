package org.vexor.turbine.shred;

import org.apiguardian.api.API;

/// The shred type: data, or Reed-Solomon parity (coding).
@API(status = API.Status.MAINTAINED)
public enum ShredKind {
  DATA((byte) 0xa5),
  CODE((byte) 0x5a);

  private final byte tag;

  ShredKind(byte tag) {
    this.tag = tag;
  }

  /// Returns the byte that represents this type in the seed of the Turbine tree (`ShredType` in
  /// Agave's `ledger/src/shred.rs`). It is also the variant byte of legacy shreds.
  public byte tag() {
    return tag;
  }
}
