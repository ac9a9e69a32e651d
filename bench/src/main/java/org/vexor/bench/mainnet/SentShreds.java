package org.vexor.bench.mainnet;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Records when each shred was first sent to the node, by turbine or repair, and derives when each
/// transaction became available to it. Not thread-safe.
final class SentShreds {
  private final Map<Long, long[]> sentNsBySlot = new HashMap<>();
  private final ShredView shred = new ShredView();

  /// Records only the shreds of these blocks.
  SentShreds(Collection<Block> blocks) {
    for (Block block : blocks) {
      long[] sentNs = new long[block.sets() * Block.SET_SHREDS];
      Arrays.fill(sentNs, Availability.NEVER);
      sentNsBySlot.put(block.slot(), sentNs);
    }
  }

  /// Records a datagram if it is a shred.
  void add(ByteBuffer datagram, long nowNs) {
    if (shred.parseHeaders(MemorySegment.ofBuffer(datagram), 0, datagram.remaining())
            == ShredRefusal.NONE
        && sentNsBySlot.containsKey(shred.slot())) {
      long[] sentNs = Objects.requireNonNull(sentNsBySlot.get(shred.slot()));
      int position = 2 * shred.fecSetIndex() + shred.leafIndex();
      sentNs[position] = Math.min(sentNs[position], nowNs);
    }
  }

  /// Returns when each transaction of the block became available.
  long[] availableNs(Block block) {
    byte[] bytes = new byte[ShredLayout.DATA_SHRED_BYTES];
    return Availability.ofTransactions(
        Objects.requireNonNull(sentNsBySlot.get(block.slot())),
        index -> {
          block.dataShred(index).get(bytes);
          return bytes;
        },
        block.transactions());
  }
}
