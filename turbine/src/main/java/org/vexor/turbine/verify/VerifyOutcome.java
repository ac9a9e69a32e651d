package org.vexor.turbine.verify;

/// The result of verifying a shred.
public enum VerifyOutcome {
  /// It hashes to a root that the leader signed.
  VERIFIED,
  /// It has the verified signature of its set, but hashes to another root, so it is corrupt or
  /// forged. The signature is not checked again, because it cannot be valid for two roots.
  OTHER_ROOT,
  /// Its signature is not the leader's signature of its root.
  BAD_SIGNATURE,
  /// The slot's leader is unknown.
  UNKNOWN_LEADER,
  /// It is a legacy shred, which has no Merkle root.
  NO_ROOT
}
