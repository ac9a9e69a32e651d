package org.vexor.node.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Shows the progress of a long-running command on one line of standard error, if that is a
/// terminal. The line first appears when items are added at least a second after the start. Not
/// thread-safe.
public final class Progress implements AutoCloseable {
  private static final long UPDATE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

  /// A carriage return, and the ANSI escape sequence that erases the rest of the line.
  private static final String ERASE_LINE = "\r\033[K";

  private final String itemLabel;

  /// The expected number of items; 0 if it is unknown, in which case no percentage is shown.
  private final long expectedItems;

  private final PrintStream terminal;
  private final LongSupplier clockNs;
  private final long startNs;

  /// When the line was last updated; equal to `startNs` until the line is first shown.
  private long lastShownNs;

  private long completedItems;

  Progress(String itemLabel, long expectedItems, PrintStream terminal, LongSupplier clockNs) {
    this.itemLabel = itemLabel;
    this.expectedItems = expectedItems;
    this.terminal = terminal;
    this.clockNs = clockNs;
    startNs = clockNs.getAsLong();
    lastShownNs = startNs;
  }

  /// Creates a progress display that starts at zero.
  ///
  /// @param itemLabel what is counted, such as `slots exported`
  /// @param expectedItems the expected number of items; 0 if it is unknown
  public static Progress of(String itemLabel, long expectedItems) {
    return new Progress(
        itemLabel,
        expectedItems,
        isTerminal() ? System.err : new PrintStream(OutputStream.nullOutputStream()),
        System::nanoTime);
  }

  /// Whether standard error is a terminal.
  public static boolean isTerminal() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/fd/2"))
          .toString()
          .matches("/dev/(pts/|tty).*");
    } catch (IOException _) {
      return false;
    }
  }

  /// Adds `items` to the count of completed items, and updates the line at most once a second.
  public void add(long items) {
    completedItems += items;
    long nowNs = clockNs.getAsLong();
    if (nowNs - lastShownNs >= UPDATE_INTERVAL_NS) {
      lastShownNs = nowNs;
      terminal.printf(
          "%s%,d %s%s, %d s",
          ERASE_LINE,
          completedItems,
          itemLabel,
          expectedItems > 0 ? " (%d %%)".formatted(completedItems * 100 / expectedItems) : "",
          TimeUnit.NANOSECONDS.toSeconds(nowNs - startNs));
      terminal.flush();
    }
  }

  /// Erases the line, if it was shown.
  @Override
  public void close() {
    if (lastShownNs != startNs) {
      terminal.print(ERASE_LINE);
      terminal.flush();
    }
  }
}
