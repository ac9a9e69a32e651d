package org.vexor.turbine.shredder;

/// Signs Merkle roots with the leader's key, for example `Ed25519Signer::sign`.
@FunctionalInterface
public interface RootSigner {
  /// Writes the 64-byte Ed25519 signature of the message to `target` at `targetOffset`.
  void sign(byte[] message, int offset, int length, byte[] target, int targetOffset);
}
