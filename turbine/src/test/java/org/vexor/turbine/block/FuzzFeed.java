package org.vexor.turbine.block;

import org.vexor.turbine.fec.Roots;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Offers arbitrary shreds to a block assembler. Half of them are offered with a constant Merkle
/// root, so that shreds with different content can end up in the same FEC set.
final class FuzzFeed {
  private static final byte[] SAME_ROOT = new byte[32];

  private final BlockAssembler assembler;
  private final ShredView view = new ShredView();
  private long offered;

  FuzzFeed(BlockAssembler assembler) {
    this.assembler = assembler;
  }

  /// Offers a shred if it can be parsed. Every second one is offered with its real Merkle root.
  void offer(byte[] shred) {
    if (view.parse(shred, 0, shred.length) != ShredRefusal.NONE) {
      return;
    }
    boolean useRealRoot = offered++ % 2 == 0 && !view.isLegacy();
    assembler.offer(view, useRealRoot ? Roots.of(view) : SAME_ROOT, 0);
  }

  long offered() {
    return offered;
  }
}
