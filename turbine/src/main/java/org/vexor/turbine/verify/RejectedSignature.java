package org.vexor.turbine.verify;

import static org.vexor.turbine.shred.ShredLayout.ROOT_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SIGNATURE_BYTES;

import java.util.Arrays;
import org.vexor.solana.Pubkey;
import org.vexor.turbine.shred.ShredView;

/// A cache entry for a (leader, root, signature) triple that failed verification.
final class RejectedSignature {
  private final byte[] leader = new byte[Pubkey.LENGTH];
  private final byte[] root = new byte[ROOT_BYTES];
  private final byte[] signature = new byte[SIGNATURE_BYTES];
  private boolean isSet;

  boolean matches(ShredView shred, byte[] shredRoot, byte[] slotLeader) {
    int shredOffset = shred.base();
    return isSet
        && Arrays.equals(
            signature,
            0,
            SIGNATURE_BYTES,
            shred.bytes(),
            shredOffset,
            shredOffset + SIGNATURE_BYTES)
        && Arrays.equals(root, shredRoot)
        && Arrays.equals(leader, slotLeader);
  }

  void set(ShredView shred, byte[] shredRoot, byte[] slotLeader) {
    isSet = true;
    System.arraycopy(shred.bytes(), shred.base(), signature, 0, SIGNATURE_BYTES);
    System.arraycopy(shredRoot, 0, root, 0, ROOT_BYTES);
    System.arraycopy(slotLeader, 0, leader, 0, Pubkey.LENGTH);
  }
}
