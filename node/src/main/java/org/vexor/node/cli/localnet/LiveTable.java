package org.vexor.node.cli.localnet;

import java.io.PrintWriter;
import java.util.ArrayDeque;
import org.vexor.localnet.SlotReport;

/// The terminal output of a localnet: a table of the newest slots with a line of totals, which is
/// redrawn in place with ANSI escape sequences.
final class LiveTable extends TextOutput {
  /// The maximum number of rows, small enough that the table fits a 24-line terminal.
  private static final int MAX_ROWS = 14;

  private final ArrayDeque<String> rows = new ArrayDeque<>();

  /// The number of lines that the last redraw printed and the next one must erase.
  private int drawnLineCount;

  private long slotCount;

  /// The number of slots whose block all reachable nodes received and, with Alpenglow, finalized.
  private long completeSlotCount;

  private long transactionCount;
  private long recoveredShredCount;

  LiveTable(PrintWriter out) {
    super(out);
  }

  @Override
  public void slot(SlotReport report) {
    slotCount++;
    completeSlotCount += report.isGood() ? 1 : 0;
    transactionCount += report.transactions();
    recoveredShredCount += report.recovered();
    super.slot(report);
  }

  @Override
  void addRow(String row) {
    rows.addLast(row);
    if (rows.size() > MAX_ROWS) {
      rows.removeFirst();
    }
    if (drawnLineCount > 0) {
      // Move the cursor up to the first row, and erase to the end of the screen.
      out.print("\u001b[" + drawnLineCount + "F\u001b[J");
    }
    rows.forEach(out::println);
    out.printf(
        "%d slots, %d complete on all nodes; %d transactions; %d shreds recovered. Ctrl-C to stop.%n",
        slotCount, completeSlotCount, transactionCount, recoveredShredCount);
    out.flush();
    drawnLineCount = rows.size() + 1;
  }
}
