package org.vexor.turbine.store;

import java.io.IOException;
import java.nio.file.Path;

/// Persists slot numbers of a ledger in the file `index/checkpoint`. Not thread-safe.
///
/// - The purged slot: the [FinalityLog] hides its entries up to this slot.
/// - The unverified slot: a node that cannot verify finality has stored the chain up to this slot.
/// - The unwritten slot, if there is one: blocks from this slot on may still await their repair.
final class Checkpoint {
  static final String FILE_NAME = "checkpoint";

  private final IndexFile file;
  private final FinalityLog finality;
  private long savedPurgedSlot = -1;
  private long savedUnverifiedSlot = -1;
  private long savedUnwrittenSlot = -1;
  private volatile long unwrittenSlot = -1;

  /// Reads the file, if it exists, and purges `finality` up to the saved slot.
  Checkpoint(Path directory, FinalityLog finality) throws IOException {
    this.finality = finality;
    file = new IndexFile(directory, FILE_NAME);
    long[] values = file.read().orElse(new long[0]);
    if (values.length >= 2) {
      savedPurgedSlot = values[0];
      savedUnverifiedSlot = values[1];
      savedUnwrittenSlot = values.length > 2 ? values[2] : -1;
      unwrittenSlot = savedUnwrittenSlot;
      finality.purge(savedPurgedSlot);
    }
  }

  /// Returns the saved unverified slot, or a negative number if there is none.
  long unverifiedSlot() {
    return savedUnverifiedSlot;
  }

  /// Returns the unwritten slot, or a negative number if there is none. Thread-safe.
  long unwrittenSlot() {
    return unwrittenSlot;
  }

  /// Sets the unwritten slot for the next [#save].
  void setUnwrittenSlot(long slot) {
    unwrittenSlot = slot;
  }

  /// Saves the slots, if any has changed.
  void save(long unverifiedSlot) throws IOException {
    long purgedSlot = finality.purgedSlot();
    if (purgedSlot != savedPurgedSlot
        || unverifiedSlot != savedUnverifiedSlot
        || unwrittenSlot != savedUnwrittenSlot) {
      file.write(purgedSlot, unverifiedSlot, unwrittenSlot);
      savedUnwrittenSlot = unwrittenSlot;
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
    savedUnwrittenSlot = -1;
    unwrittenSlot = -1;
    savedPurgedSlot = -1;
    savedUnverifiedSlot = -1;
  }
}
