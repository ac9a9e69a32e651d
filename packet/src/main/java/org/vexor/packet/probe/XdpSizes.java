package org.vexor.packet.probe;

import org.vexor.base.MemoryBudget;

/// The number of receive frames (packet buffers) of an AF_XDP engine, and the size of each queue's
/// receive ring. With one queue, the ring alone holds what arrives during a pause.
public record XdpSizes(int receiveFrames, int ringEntries) {
  /// The minimum size of a receive ring. It does not shrink as the number of queues grows, because
  /// a burst from one peer is a single flow and arrives on a single queue.
  private static final int MIN_RING_ENTRIES = 2048;

  /// 218 ms at 150,000 packets per second, which is mainnet's limit for shreds.
  private static final int LONG_RING_ENTRIES = 32_768;

  private static final int SHORT_RING_ENTRIES = 8192;

  /// An engine that requests this many frames expects a high packet rate.
  private static final int HIGH_RATE_FRAMES = 16_384;

  /// The limit up to which frames are added for queues. With 2 KiB frames, this is 512 MiB of UMEM,
  /// the packet memory of AF_XDP. The limit is reached at 128 active queues.
  private static final int MAX_FRAMES = 1 << 18;

  /// Returns the sizes for an engine that requests `requestedFrames`.
  ///
  /// @param allowsLongRings the result of [#allowsLongRings]
  public static XdpSizes of(int requestedFrames, int activeQueues, boolean allowsLongRings) {
    XdpSizes shortRings = compute(requestedFrames, activeQueues, false);
    if (!allowsLongRings || requestedFrames < HIGH_RATE_FRAMES) {
      return shortRings;
    }
    // With many queues, the added frames do not lengthen the rings.
    XdpSizes longRings = compute(requestedFrames, activeQueues, true);
    return longRings.ringEntries > shortRings.ringEntries ? longRings : shortRings;
  }

  private static XdpSizes compute(int requestedFrames, int activeQueues, boolean isLong) {
    int added = isLong ? LONG_RING_ENTRIES - SHORT_RING_ENTRIES : 0;
    int frames =
        Math.max(requestedFrames + added, Math.min(activeQueues * MIN_RING_ENTRIES, MAX_FRAMES));
    // Some frames must remain for the driver and for handlers while the rings are full.
    int share = frames / activeQueues;
    int entries = Integer.highestOneBit(isLong ? share - share / 5 : share / 2);
    return new XdpSizes(
        frames,
        Math.clamp(entries, MIN_RING_ENTRIES, isLong ? LONG_RING_ENTRIES : SHORT_RING_ENTRIES));
  }

  /// Returns whether an engine can have more frames, which are always resident, without a risk that
  /// it fails to open. Before Linux 6.4, a ring needs physically contiguous memory.
  public static boolean allowsLongRings(Privileges privileges, long heapBytes) {
    return privileges.mayLock(Long.MAX_VALUE) && supportsLongRings(privileges, heapBytes);
  }

  /// Like [#allowsLongRings], for a process whose locked memory is unlimited.
  public static boolean supportsLongRings(Privileges privileges, long heapBytes) {
    return heapBytes >= MemoryBudget.usableBytes(MemoryBudget.FULL_HEAP_MIB)
        && privileges.kernel().map(version -> version.isAtLeast(6, 4)).orElse(false);
  }
}
