package org.vexor.turbine.verify;

/// The result of verifying a shred.
public enum VerifyOutcome {
  /// The shred hashes to a Merkle root that the leader signed.
  VERIFIED,
  /// The shred has the already verified signature of its FEC set, but hashes to another Merkle
  /// root, so it is corrupt or forged. The signature is not checked again, because it cannot be
  /// valid for two roots.
  OTHER_ROOT,
  /// The shred's signature is not the leader's signature of the shred's Merkle root.
  BAD_SIGNATURE,
  /// The slot's leader is unknown.
  UNKNOWN_LEADER,
  /// The shred is a legacy shred, which has no Merkle root.
  NO_ROOT
}
