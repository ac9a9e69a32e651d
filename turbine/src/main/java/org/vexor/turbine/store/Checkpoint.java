package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Path;

/// Persists two slot numbers of a ledger in the file `index/checkpoint`. Not thread-safe.
///
/// - The purged slot: the [FinalityLog] hides its entries up to this slot.
/// - The unverified slot: a node that cannot verify finality has stored the chain up to this slot.
final class Checkpoint {
  static final String FILE_NAME = "checkpoint";

  private final IndexFile file;
  private final FinalityLog finality;
  private long savedPurgedSlot = -1;
  private long savedUnverifiedSlot = -1;

  /// Reads the file, if it exists, and purges `finality` up to the saved slot.
  Checkpoint(Path directory, FinalityLog finality) throws IOException {
    this.finality = finality;
    file = new IndexFile(directory, FILE_NAME);
    long[] values = file.read().orElse(new long[0]);
    if (values.length >= 2) {
      savedPurgedSlot = values[0];
      savedUnverifiedSlot = values[1];
      finality.purge(savedPurgedSlot);
    }
  }

  /// Returns the saved unverified slot, or a negative number if there is none.
  long unverifiedSlot() {
    return savedUnverifiedSlot;
  }

  /// Saves `unverifiedSlot` and the finality log's purged slot, if either has changed.
  void save(long unverifiedSlot) throws IOException {
    long purgedSlot = finality.purgedSlot();
    if (purgedSlot != savedPurgedSlot || unverifiedSlot != savedUnverifiedSlot) {
      file.write(purgedSlot, unverifiedSlot);
      savedPurgedSlot = purgedSlot;
      savedUnverifiedSlot = unverifiedSlot;
    }
  }

  /// Returns whether the log is empty although slots were purged, which never removes its newest
  /// entry.
  boolean isLogLost() {
    return savedPurgedSlot >= 0 && finality.last().isEmpty();
  }

  /// Forgets the saved slots, because the file has been moved away.
  void reset() {
    savedPurgedSlot = -1;
    savedUnverifiedSlot = -1;
  }
}
