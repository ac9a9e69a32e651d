package org.vexor.runtime.ledger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.vexor.base.DurableFile;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.SlotLeaders;
import org.vexor.turbine.verify.VerifyOutcome;

/// Verifies the leader's signatures of a block that was stored before the node started. The leader
/// schedule does not reach back as far as the ledger, so a block of an unknown leader passes unless
/// the ledger is [marked][#markUnverified]. Thread-safe.
@API(status = API.Status.INTERNAL)
public final class StoredBlockVerifier implements Predicate<List<byte[]>> {
  private static final String MARKER = "unverified";

  private final long lastSlotAtStart;
  private final boolean isMarked;
  private final ShredVerifier verifier;

  public StoredBlockVerifier(Ledger ledger, SlotLeaders leaders, SignatureVerifier signatures) {
    lastSlotAtStart = ledger.highestSlotAtStart;
    isMarked = !Files.notExists(ledger.content().directory().resolve(MARKER));
    verifier = new ShredVerifier(leaders, signatures, /* sets= */ 64);
  }

  /// Records that the ledger may hold shreds that nobody has verified. Call it before storing any.
  public static void markUnverified(Path ledger) throws IOException {
    if (!Files.exists(ledger.resolve(MARKER))) {
      DurableFile.replace(ledger.resolve(MARKER), new byte[0]);
    }
  }

  @Override
  public boolean test(List<byte[]> shreds) {
    var view = new ShredView();
    for (byte[] shred : shreds) {
      var _ = view.parse(shred, 0, shred.length);
      VerifyOutcome outcome =
          view.slot() > lastSlotAtStart ? VerifyOutcome.VERIFIED : verifier.verify(view);
      if (outcome != VerifyOutcome.VERIFIED) {
        return outcome == VerifyOutcome.UNKNOWN_LEADER && !isMarked;
      }
    }
    return true;
  }
}
