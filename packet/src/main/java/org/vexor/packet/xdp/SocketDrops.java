package org.vexor.packet.xdp;

import java.util.function.ObjLongConsumer;
import org.vexor.linux.xdp.XdpStatistics;
import org.vexor.packet.DropReason;

/// Converts the cumulative statistics of an AF_XDP queue into drops by reason. Not thread-safe.
final class SocketDrops {
  private long ringFull;
  private long noFrame;
  private long oversized;

  /// Reports the drops since the last call.
  void count(XdpStatistics statistics, boolean isZeroCopy, ObjLongConsumer<DropReason> drops) {
    // In zero-copy mode fillRingEmpty counts the driver's refill attempts, not packets.
    long withoutFrame = isZeroCopy ? 0 : statistics.fillRingEmpty();
    ringFull = raise(ringFull, statistics.rxRingFull(), DropReason.RECEIVE_BUFFER_FULL, drops);
    noFrame = raise(noFrame, withoutFrame, DropReason.RECEIVE_NO_FRAME, drops);
    // The kernel updates the two counters one after the other, so their difference can dip.
    oversized =
        raise(
            oversized, statistics.rxDropped() - withoutFrame, DropReason.RECEIVE_TRUNCATED, drops);
  }

  private static long raise(
      long counted, long total, DropReason reason, ObjLongConsumer<DropReason> drops) {
    if (total > counted) {
      drops.accept(reason, total - counted);
    }
    return Math.max(counted, total);
  }
}
