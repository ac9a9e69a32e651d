package org.vexor.turbine.block;

import org.vexor.turbine.fec.Roots;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Offers arbitrary shreds to both assemblers. Half of them are offered with a constant Merkle
/// root, so that shreds with different content can end up in the same FEC set.
final class FuzzFeed {
  private static final byte[] SAME_ROOT = new byte[32];

  private final BlockAssembler assembler;
  private final CaptureAssembler capture;
  private final ShredView view = new ShredView();
  private long offered;

  FuzzFeed(BlockAssembler assembler, CaptureAssembler capture) {
    this.capture = capture;
    this.assembler = assembler;
  }

  /// Offers a shred if it can be parsed. Every second one is offered with its real Merkle root.
  void offer(byte[] shred) {
    if (view.parse(shred, 0, shred.length) != ShredRefusal.NONE) {
      return;
    }
    boolean useRealRoot = offered++ % 2 == 0 && !view.isLegacy();
    byte[] root = useRealRoot ? Roots.of(view) : SAME_ROOT;
    assembler.offer(view, root, 0);
    capture.offer(view, root);
  }

  long offered() {
    return offered;
  }
}
