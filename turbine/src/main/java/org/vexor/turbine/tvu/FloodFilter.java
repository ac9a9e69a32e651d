package org.vexor.turbine.tvu;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.packet.PacketPort;
import org.vexor.turbine.shred.ShredRefusal;

/// Moves the size and shred version checks into the XDP program while invalid packets flood the
/// port. At other times they stay in the receiver, which can report the senders' addresses. Not
/// thread-safe.
final class FloodFilter {
  private static final long PERIOD_NS = 5_000_000_000L;
  private static final long FLOOD_PACKETS_PER_PERIOD = 10_000;

  private final int shredVersion;
  private final LongSupplier clockNs;
  private Optional<PacketPort> filtering = Optional.empty();
  private long invalidPackets;
  private long filteredBefore;
  private long periodStartNs;

  FloodFilter(int shredVersion, LongSupplier clockNs) {
    this.shredVersion = shredVersion;
    this.clockNs = clockNs;
    periodStartNs = clockNs.getAsLong();
  }

  void refused(PacketPort port, ShredRefusal refusal) {
    boolean isFilterable =
        refusal == ShredRefusal.TOO_SHORT
            || refusal == ShredRefusal.UNKNOWN_VARIANT
            || refusal == ShredRefusal.WRONG_VERSION;
    if (isFilterable
        && ++invalidPackets == FLOOD_PACKETS_PER_PERIOD
        && port.requireShreds(shredVersion)) {
      filtering = Optional.of(port);
    }
  }

  void tick() {
    long nowNs = clockNs.getAsLong();
    if (nowNs - periodStartNs < PERIOD_NS) {
      return;
    }
    if (filtering.isPresent()) {
      PacketPort port = filtering.get();
      long filtered = port.counters().filteredTooShort() + port.counters().filteredWrongVersion();
      if (invalidPackets + filtered - filteredBefore < FLOOD_PACKETS_PER_PERIOD) {
        boolean _ = port.requireShreds(-1);
        filtering = Optional.empty();
      }
      filteredBefore = filtered;
    }
    periodStartNs = nowNs;
    invalidPackets = 0;
  }
}
