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
  private static final int MAX_WITHHELD_SHREDS = 1 << 17;

  /// Ten minutes of mainnet, which is longer than any set stays open.
  private static final int MAX_WITHHELD_SETS = 1 << 16;

  private final ShredSink forward;
  private final ShredSink retransmit;
  private final boolean hasPrivateSource;
  private final RecentKeys withheldShreds;
  private final RecentKeys withheldSets;
  private final ShredView rebuilt = new ShredView();
  private boolean isCurrentShredWithheld;

  /// @param forward receives each shred that may be forwarded, once
  /// @param retransmit receives the recovered shreds that may be forwarded; received ones reach it
  ///   by another path
  /// @param hasPrivateSource whether any source forbids forwarding
  public Discretion(ShredSink forward, ShredSink retransmit, boolean hasPrivateSource) {
    this.forward = forward;
    this.retransmit = retransmit;
    this.hasPrivateSource = hasPrivateSource;
    withheldShreds = new RecentKeys(hasPrivateSource ? MAX_WITHHELD_SHREDS : 1);
    withheldSets = new RecentKeys(hasPrivateSource ? MAX_WITHHELD_SETS : 1);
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
      if (fate == ShredFate.KEPT || (hasPrivateSource && withheldShreds.remove(shredKey(shred)))) {
        forward.accept(shred.bytes(), shred.base(), shred.length());
      }
    } else if (fate == ShredFate.KEPT) {
      withheldShreds.add(shredKey(shred));
      withheldSets.add(setKey(shred));
    }
    isCurrentShredWithheld = false;
  }

  /// Called with each recovered shred.
  public void rebuilt(byte[] bytes, int offset, int length) {
    if (hasPrivateSource) {
      if (rebuilt.parse(bytes, offset, length) != ShredRefusal.NONE) {
        return;
      }
      if (isCurrentShredWithheld || withheldSets.has(setKey(rebuilt))) {
        withheldShreds.add(shredKey(rebuilt));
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
