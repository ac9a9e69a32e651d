package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.vexor.turbine.merkle.MerkleBatch;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.verify.ShredVerifier;
import org.vexor.turbine.verify.VerifyOutcome;

/// Collects the shreds of one duty cycle that need no signature check, hashes their Merkle paths
/// together, and then verifies them in order. Not thread-safe.
final class ShredBurst {
  private static final int CAPACITY = ShredLayout.SET_SHREDS;

  interface Handler {
    void onOutcome(
        VerifyOutcome outcome, ShredView shred, long source, int origin, long receivedNs);
  }

  private static final class Entry {
    private final ShredView shred = new ShredView();
    private final byte[] path = new byte[MerkleBatch.PATH_BYTES];

    /// The verified leaves of the shred's set, if this and the earlier entries are valid.
    private long leavesAfter;

    /// The highest level of the path that verification needs, if the earlier entries are valid.
    private int topLevel;

    private long source;
    private int origin;
    private long receivedNs;
  }

  private final ShredVerifier verifier;
  private final Handler handler;
  private final MerkleBatch hashes = new MerkleBatch();
  private final Entry[] entries = new Entry[CAPACITY];
  private int count;

  ShredBurst(ShredVerifier verifier, Handler handler) {
    this.verifier = verifier;
    this.handler = handler;
    Arrays.setAll(entries, _ -> new Entry());
  }

  /// Copies a shred that passed the filter, and whose set the verifier knows. Flushes if the shred
  /// makes its set recoverable, since recovery saves the verification of the set's other shreds.
  void add(MemorySegment datagram, long offset, int length, long source, int origin, long timeNs) {
    Entry entry = entries[count];
    ShredRefusal _ = entry.shred.parse(datagram, offset, length);
    long leaves = leavesBefore(entry.shred);
    entry.leavesAfter = leaves | 1L << entry.shred.leafIndex();
    entry.topLevel = MerkleBatch.verifiedLevel(entry.shred.leafIndex(), leaves);
    entry.source = source;
    entry.origin = origin;
    entry.receivedNs = timeNs;
    hashes.addLeaf(entry.shred, entry.path, 0);
    boolean completesSet =
        leaves != entry.leavesAfter && Long.bitCount(entry.leavesAfter) == ShredLayout.SET_SHREDS;
    if (++count == CAPACITY || completesSet) {
      flush();
    }
  }

  private long leavesBefore(ShredView shred) {
    for (int i = count - 1; i >= 0; i--) {
      ShredView earlier = entries[i].shred;
      if (earlier.slot() == shred.slot() && earlier.fecSetIndex() == shred.fecSetIndex()) {
        return entries[i].leavesAfter;
      }
    }
    return verifier.verifiedLeaves(shred);
  }

  /// Verifies the collected shreds, and passes each to the handler.
  void flush() {
    int collected = count;
    count = 0;
    int level = 0;
    do {
      hashes.flush();
    } while (addParents(collected, level++));
    for (int i = 0; i < collected; i++) {
      Entry entry = entries[i];
      VerifyOutcome outcome = verifier.verify(entry.shred, entry.path, entry.topLevel + 1);
      handler.onOutcome(outcome, entry.shred, entry.source, entry.origin, entry.receivedNs);
    }
  }

  /// Adds the nodes above `level` that verification needs, and returns whether there are any.
  private boolean addParents(int collected, int level) {
    boolean isAdded = false;
    for (int i = 0; i < collected; i++) {
      if (entries[i].topLevel > level) {
        hashes.addParent(entries[i].shred, level, entries[i].path);
        isAdded = true;
      }
    }
    return isAdded;
  }
}
