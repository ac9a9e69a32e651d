package org.vexor.runtime.status;

import java.util.Map;
import org.vexor.packet.DropReason;

/// What the most frequent loss of a receiver means, and what mends it.
///
/// @param isLoss whether anything was lost that was wanted
/// @param what became of the datagrams
/// @param action empty when there is nothing to do
record DropAdvice(boolean isLoss, String what, String action) {
  private static final DropAdvice SLOW =
      new DropAdvice(true, "lost", "give it more of the machine: --threads dedicated, --idle spin");

  static DropAdvice of(Map<DropReason, Long> drops) {
    return drops.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(most -> of(most.getKey()))
        .orElse(SLOW);
  }

  private static DropAdvice of(DropReason most) {
    return switch (most) {
      case RECEIVE_NOT_ALLOWED ->
          new DropAdvice(false, "refused, as --tvu-allow does not name their senders,", "");
      case RECEIVE_TRUNCATED ->
          new DropAdvice(
              true,
              "dropped, as longer than any shred,",
              "see who sends them, or keep them off: --tvu-allow");
      case RECEIVE_MALFORMED ->
          new DropAdvice(
              true,
              "dropped, as damaged on their way,",
              "look at cable and card: ethtool -S, counters of errors");
      case SEND_TOO_LARGE, SEND_UNREACHABLE, SEND_REFUSED ->
          new DropAdvice(
              true,
              "not sent (" + most.name().toLowerCase(java.util.Locale.ROOT) + ")",
              "see that routes and firewall let this node send");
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
