package org.vexor.turbine.retransmit;

import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Decides which shreds may be forwarded. A shred from a source that forbids forwarding is withheld
/// until another source delivers it, and so is every shred that was recovered from its FEC set.
///
/// Used only by the verifying thread. Does not allocate after construction.
public final class Discretion {
  /// Ten seconds of mainnet. An evicted shred is never forwarded.
  private static final int MAX_HELD_SHREDS = 1 << 17;

  /// Ten minutes of mainnet, which is longer than any set stays open.
  private static final int MAX_HELD_SETS = 1 << 16;

  private final ShredSink forward;
  private final ShredSink retransmit;
  private final boolean isNeeded;
  private final RecentKeys heldShreds;
  private final RecentKeys heldSets;
  private final ShredView rebuilt = new ShredView();
  private boolean isCurrentShredWithheld;

  /// @param forward receives each shred that may be forwarded, once
  /// @param retransmit receives the recovered shreds that may be forwarded; received ones reach it
  ///   by another path
  /// @param isNeeded whether any source forbids forwarding
  public Discretion(ShredSink forward, ShredSink retransmit, boolean isNeeded) {
    this.forward = forward;
    this.retransmit = retransmit;
    this.isNeeded = isNeeded;
    heldShreds = new RecentKeys(isNeeded ? MAX_HELD_SHREDS : 1);
    heldSets = new RecentKeys(isNeeded ? MAX_HELD_SETS : 1);
  }

  /// Called before a received shred is offered to the assembler.
  ///
  /// @param forbidsForwarding whether its source forbids forwarding
  public void offering(boolean forbidsForwarding) {
    isCurrentShredWithheld = forbidsForwarding;
  }

  /// Called after the shred was offered.
  public void offered(ShredView shred, ShredFate fate) {
    if (!isCurrentShredWithheld) {
      if (fate == ShredFate.KEPT || (isNeeded && heldShreds.remove(shredKey(shred)))) {
        forward.accept(shred.bytes(), shred.base(), shred.length());
      }
    } else if (fate == ShredFate.KEPT) {
      heldShreds.add(shredKey(shred));
      heldSets.add(setKey(shred));
    }
    isCurrentShredWithheld = false;
  }

  /// Called with each recovered shred.
  public void rebuilt(byte[] bytes, int offset, int length) {
    if (isNeeded) {
      if (rebuilt.parse(bytes, offset, length) != ShredRefusal.NONE) {
        return;
      }
      if (isCurrentShredWithheld || heldSets.has(setKey(rebuilt))) {
        heldShreds.add(shredKey(rebuilt));
        return;
      }
    }
    forward.accept(bytes, offset, length);
    retransmit.accept(bytes, offset, length);
  }

  private static long setKey(ShredView shred) {
    return shred.slot() << Short.SIZE | shred.fecSetIndex();
  }

  /// Data and coding shreds have separate indexes.
  private static long shredKey(ShredView shred) {
    return (shred.slot() << Short.SIZE | shred.index()) << 1 | (shred.isData() ? 1 : 0);
  }
}
