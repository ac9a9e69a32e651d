package org.vexor.turbine.retransmit;

import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// The forwarding policy, which decides which shreds may be forwarded to other nodes. A shred from
/// a private source, one that forbids forwarding, is withheld until another source delivers the
/// same shred. The same applies to all shreds that are recovered from its FEC set.
///
/// Used only by the thread that verifies shreds. Does not allocate after construction.
public final class ForwardingPolicy {
  /// The number of withheld shreds that are remembered: ten seconds of mainnet. A withheld shred
  /// that has been forgotten is not forwarded even if another source delivers it.
  private static final int MAX_WITHHELD_SHREDS = 1 << 17;

  /// The number of FEC sets with withheld shreds that are remembered: ten minutes of mainnet, which
  /// is longer than any set stays incomplete.
  private static final int MAX_WITHHELD_SETS = 1 << 16;

  private final ShredSink forward;
  private final ShredSink retransmit;
  private final boolean hasPrivateSource;
  private final RecentKeys withheldShreds;
  private final RecentKeys withheldSets;
  private final ShredView rebuilt = new ShredView();
  private boolean isCurrentShredWithheld;

  /// Creates a policy.
  ///
  /// @param forward receives each shred that may be forwarded, once
  /// @param retransmit receives the recovered shreds that may be forwarded; the caller passes
  ///   received shreds to it directly
  /// @param hasPrivateSource whether any source forbids forwarding
  public ForwardingPolicy(ShredSink forward, ShredSink retransmit, boolean hasPrivateSource) {
    this.forward = forward;
    this.retransmit = retransmit;
    this.hasPrivateSource = hasPrivateSource;
    withheldShreds = new RecentKeys(hasPrivateSource ? MAX_WITHHELD_SHREDS : 1);
    withheldSets = new RecentKeys(hasPrivateSource ? MAX_WITHHELD_SETS : 1);
  }

  /// Must be called before a received shred is offered to the block assembler, because the offer
  /// may cause shreds to be recovered.
  ///
  /// @param forbidsForwarding whether the shred's source forbids forwarding
  public void offering(boolean forbidsForwarding) {
    isCurrentShredWithheld = forbidsForwarding;
  }

  /// Must be called after the shred was offered to the block assembler. Forwards or withholds it.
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

  /// Must be called with each recovered shred. Forwards or withholds it.
  public void rebuilt(byte[] bytes, int offset, int length) {
    if (hasPrivateSource) {
      if (rebuilt.parse(bytes, offset, length) != ShredRefusal.NONE) {
        return;
      }
      if (isCurrentShredWithheld || withheldSets.contains(setKey(rebuilt))) {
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

  /// Returns a key for the shred's slot, index and type. The type is included because data and
  /// coding shreds are indexed separately.
  private static long shredKey(ShredView shred) {
    return (shred.slot() << Short.SIZE | shred.index()) << 1 | (shred.isData() ? 1 : 0);
  }
}
