package org.vexor.runtime.ledger;

import java.util.List;
import java.util.function.Predicate;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.SlotLeaders;
import org.vexor.turbine.verify.VerifyOutcome;

/// Verifies the leader's signatures of a block that was stored before the node started. The leader
/// schedule does not reach back as far as the ledger, so a block of an unknown leader passes unless
/// its slot may hold unverified shreds. Thread-safe.
public final class StoredBlockVerifier implements Predicate<List<byte[]>> {
  private final Ledger ledger;
  private final ShredVerifier verifier;

  public StoredBlockVerifier(Ledger ledger, SlotLeaders leaders, SignatureVerifier signatures) {
    this.ledger = ledger;
    verifier = new ShredVerifier(leaders, signatures, /* sets= */ 64);
  }

  @Override
  public boolean test(List<byte[]> shreds) {
    var view = new ShredView();
    for (byte[] shred : shreds) {
      var _ = view.parse(shred, 0, shred.length);
      VerifyOutcome outcome =
          view.slot() > ledger.highestSlotAtStart ? VerifyOutcome.VERIFIED : verifier.verify(view);
      if (outcome != VerifyOutcome.VERIFIED) {
        return outcome == VerifyOutcome.UNKNOWN_LEADER
            && !ledger.store.mayBeUnverified(view.slot());
      }
    }
    return true;
  }
}
