package org.vexor.node.cli.localnet;

import java.io.PrintWriter;
import org.vexor.localnet.SlotReport;

/// The plain text output of a localnet, which prints one line for each slot.
final class PlainTextOutput extends TextOutput {
  PlainTextOutput(PrintWriter out) {
    super(out);
  }

  @Override
  public void slot(SlotReport report) {
    out().println(LocalnetText.slotLine(report));
    out().flush();
  }

  /// Prints a slot that the cluster voted to skip.
  @Override
  public void passedOver(long slot, int leaderIndex, String reason) {
    out().println(LocalnetText.skippedByVotesLine(slot, leaderIndex, reason));
    out().flush();
  }

  /// Prints that finalization has stalled or, if `durationNs` is 0, that it has resumed.
  @Override
  public void standstill(long durationNs, String reason) {
    out().println(LocalnetText.standstillLine(durationNs, reason));
    out().flush();
  }

  /// Prints a slot that ended before its leader could start it.
  @Override
  public void skipped(long slot, int leaderIndex, long lateNs) {
    out().println(LocalnetText.skippedLateLine(slot, leaderIndex, lateNs));
    out().flush();
  }
}
