package org.vexor.turbine.tvu;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.packet.PacketPort;
import org.vexor.turbine.shred.ShredRefusal;

/// Enables the shred size and version checks in the kernel's XDP program while invalid packets
/// flood the port, and disables them afterwards. Without a flood the receiver does these checks
/// itself, because it can then report the senders' addresses. Not thread-safe.
final class FloodFilter {
  private static final long PERIOD_NS = 5_000_000_000L;
  private static final long FLOOD_PACKETS_PER_PERIOD = 10_000;

  private final int shredVersion;
  private final LongSupplier clockNs;
  private Optional<PacketPort> filteredPort = Optional.empty();
  private long invalidPackets;
  private long filteredAtPeriodStart;
  private long periodStartNs;

  FloodFilter(int shredVersion, LongSupplier clockNs) {
    this.shredVersion = shredVersion;
    this.clockNs = clockNs;
    periodStartNs = clockNs.getAsLong();
  }

  /// Counts a rejected packet, and enables the XDP checks if the flood threshold is reached.
  void onRejected(PacketPort port, ShredRefusal refusal) {
    boolean isFilterable =
        refusal == ShredRefusal.TOO_SHORT
            || refusal == ShredRefusal.UNKNOWN_VARIANT
            || refusal == ShredRefusal.WRONG_VERSION;
    if (isFilterable
        && ++invalidPackets == FLOOD_PACKETS_PER_PERIOD
        && port.requireShreds(shredVersion)) {
      filteredPort = Optional.of(port);
    }
  }

  /// Starts a new measurement period if one is due, and disables the XDP checks if the flood has
  /// ended.
  void tick() {
    long nowNs = clockNs.getAsLong();
    if (nowNs - periodStartNs < PERIOD_NS) {
      return;
    }
    if (filteredPort.isPresent()) {
      PacketPort port = filteredPort.get();
      long filtered = port.counters().filteredTooShort() + port.counters().filteredWrongVersion();
      if (invalidPackets + filtered - filteredAtPeriodStart < FLOOD_PACKETS_PER_PERIOD) {
        // A negative shred version disables the checks.
        boolean _ = port.requireShreds(-1);
        filteredPort = Optional.empty();
      }
      filteredAtPeriodStart = filtered;
    }
    periodStartNs = nowNs;
    invalidPackets = 0;
  }
}
