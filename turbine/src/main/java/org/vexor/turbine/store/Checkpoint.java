package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Path;

/// Two positions that outlast a restart, in `index/checkpoint`: the slot up to which the finalized
/// chain is purged, and the slot up to which the unverified chain is stored. Not thread-safe.
final class Checkpoint {
  private final IndexFile file;
  private final FinalityLog finality;
  private long savedPurgedSlot = -1;
  private long savedUnverifiedSlot = -1;

  /// Reads the file, and applies the purge to the log.
  Checkpoint(Path directory, FinalityLog finality) throws IOException {
    this.finality = finality;
    file = new IndexFile(directory, "checkpoint");
    long[] values = file.read().orElse(new long[0]);
    if (values.length >= 2) {
      savedPurgedSlot = values[0];
      savedUnverifiedSlot = values[1];
      finality.purge(savedPurgedSlot);
    }
  }

  /// The slot up to which the unverified chain is stored; negative if no unverified chain is
  /// stored.
  long unverifiedSlot() {
    return savedUnverifiedSlot;
  }

  /// Writes the file if a position has changed.
  void save(long unverifiedSlot) throws IOException {
    long purgedSlot = finality.purgedSlot();
    if (purgedSlot != savedPurgedSlot || unverifiedSlot != savedUnverifiedSlot) {
      file.write(purgedSlot, unverifiedSlot);
      savedPurgedSlot = purgedSlot;
      savedUnverifiedSlot = unverifiedSlot;
    }
  }

  void clear() throws IOException {
    file.delete();
    savedPurgedSlot = -1;
    savedUnverifiedSlot = -1;
  }
}
