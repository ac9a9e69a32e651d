package org.vexor.examples;

import java.io.IOException;
import java.nio.file.Path;
import org.vexor.turbine.Blocks;
import org.vexor.turbine.block.BlockSummary;

/// Prints the blocks of a shred capture.
public final class CaptureBlocks {
  public static void main(String[] arguments) throws IOException {
    if (arguments.length != 1) {
      System.err.println("usage: CaptureBlocks FILE");
      System.exit(2);
    }
    for (BlockSummary block : Blocks.of(Path.of(arguments[0]))) {
      System.out.printf(
          "slot %d: %s, %d transactions, %d with valid signatures%n",
          block.slot(),
          block.complete() ? "complete" : "partial",
          block.content().transactions(),
          block.content().transactionSignaturesValid().orElse(0));
    }
  }
}
