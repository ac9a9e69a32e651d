package org.vexor.runtime.status;

import java.util.Comparator;
import java.util.Map;
import org.vexor.packet.DropReason;
import org.vexor.runtime.health.CpuShortage;

/// Explains the most frequent reason for which a receiver lost packets or, if it lost none, that it
/// rejected unwanted ones.
///
/// @param isLoss false if the packets were unwanted
/// @param what a phrase for the status row
/// @param action the fix; empty if none is needed
record DropAdvice(boolean isLoss, String what, String action) {
  private static final DropAdvice SLOW = new DropAdvice(true, "lost", CpuShortage.ADD_CPU);

  static DropAdvice of(Map<DropReason, Long> drops) {
    return drops.entrySet().stream()
        .max(
            Comparator.comparing((Map.Entry<DropReason, Long> each) -> of(each.getKey()).isLoss())
                .thenComparing(Map.Entry.comparingByValue()))
        .map(reason -> of(reason.getKey()))
        .orElse(SLOW);
  }

  /// Returns the share of the drops that are losses.
  static double lossShare(Map<DropReason, Long> drops) {
    long all = drops.values().stream().mapToLong(Long::longValue).sum();
    return 1 - (double) drops.getOrDefault(DropReason.RECEIVE_NOT_ALLOWED, 0L) / Math.max(1, all);
  }

  private static DropAdvice of(DropReason reason) {
    return switch (reason) {
      case RECEIVE_NOT_ALLOWED -> new DropAdvice(false, "rejected by --tvu-allow", "");
      case RECEIVE_TRUNCATED ->
          new DropAdvice(true, "dropped as oversized", "restrict senders with --tvu-allow");
      case RECEIVE_MALFORMED ->
          new DropAdvice(
              true,
              "dropped as malformed",
              "check the cable and the NIC's error counters (ethtool -S)");
      case SEND_TOO_LARGE, SEND_UNREACHABLE, SEND_REFUSED ->
          new DropAdvice(
              true,
              "not sent (" + reason.name().toLowerCase(java.util.Locale.ROOT) + ")",
              "check this host's routes and firewall");
      case RECEIVE_BUFFER_FULL,
          RECEIVE_NO_FRAME,
          RECEIVE_PORT_CLOSED,
          PORT_CLOSED,
          INJECTED_LOSS,
          NO_RECEIVER ->
          SLOW;
    };
  }
}
