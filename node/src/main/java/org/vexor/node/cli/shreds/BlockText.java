package org.vexor.node.cli.shreds;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.Optional;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.BlockSummary.Content;
import org.vexor.turbine.block.SetSummary;

/// Prints decoded blocks one at a time, as text or as a JSON array.
public final class BlockText {
  /// The number of leading characters of a Merkle root that are printed.
  private static final int ROOT_PREFIX_LENGTH = 8;

  private final PrintWriter out;
  private final boolean json;
  private boolean isFirst = true;

  /// @param json whether to print a JSON array instead of text
  public BlockText(PrintWriter out, boolean json) {
    this.out = out;
    this.json = json;
  }

  /// Prints the next block.
  public void print(DecodedBlock block) {
    if (json) {
      out.print((isFirst ? "[ " : ", ") + block.toJson().toPrettyString());
    } else {
      print(out, block);
    }
    isFirst = false;
  }

  /// Ends the output.
  public void finish() {
    if (json) {
      out.println(isFirst ? "[ ]" : " ]");
    }
    out.flush();
  }

  private static void print(PrintWriter out, DecodedBlock decodedBlock) {
    BlockSummary block = decodedBlock.block();
    Content content = block.content();
    out.printf(
        "slot %d  %s  parent %s  shred version %d%n",
        block.slot(),
        block.complete()
            ? "complete"
            : block.aborted()
                ? "aborted by its leader"
                : block.lastInSlot() ? "incomplete" : "incomplete, last shred missing",
        block.parentSlot().isPresent() ? block.parentSlot().getAsLong() : "unknown",
        block.shredVersion());
    block.blockId().ifPresent(id -> out.printf("  block id      %s%n", id));
    block.parentBlockId().ifPresent(id -> out.printf("  parent id     %s%n", id));
    out.printf(
        "  shreds        %d %s, rejected: %s%n",
        block.shreds(),
        decodedBlock
            .stored()
            .map(times -> "stored from " + times.firstTime() + " to " + times.lastTime())
            .orElse(
                "received, %d recovered, %d duplicates"
                    .formatted(block.recovered(), block.duplicates())),
        DecodedBlock.formatCounts(decodedBlock.rejected()));
    for (SetSummary set : block.fecSets()) {
      out.printf(
          "  FEC set %-5d %d data, %d code  root %s  after %s%s%s%n",
          set.fecSetIndex(),
          set.data(),
          set.code(),
          abbreviate(Optional.of(set.merkleRoot())),
          abbreviate(set.chainedRoot()),
          set.resigned() ? "  resigned" : "",
          set.discarded() ? "  discarded: the recovered shreds have a different Merkle root" : "");
    }
    out.printf(
        "  entries       %d in %d batches, %d ticks, %d hashes, proof of history %s%n",
        content.entries(),
        block.batches().size(),
        content.ticks(),
        content.sumNumHashes(),
        DecodedBlock.lowerCaseName(content.poh()));
    out.printf(
        "  transactions  %d%s%n",
        content.transactions(),
        content.transactionSignaturesValid().isPresent()
            ? ", %d with valid signatures"
                .formatted(content.transactionSignaturesValid().getAsInt())
            : "");
    // The "live" entries and transactions are those that remain part of the block. Under Alpenglow,
    // a leader can switch to another parent within a slot, which discards the earlier entries.
    int discardedTransactions = content.transactions() - content.liveTransactions();
    if (content.liveEntries() < content.entries()) {
      out.printf(
          "  discarded     %d entries, %d transactions: the leader then switched to another parent%n",
          content.entries() - content.liveEntries(), discardedTransactions);
    }
    content.lastEntryHash().ifPresent(hash -> out.printf("  last entry    %s%n", hash));
    for (BlockComponent component : content.components()) {
      if (component instanceof Footer footer) {
        print(out, footer);
      }
    }
  }

  /// Prints the footer of an Alpenglow block: the software that produced the block, the time, and
  /// the finalization certificate if there is one.
  private static void print(PrintWriter out, Footer footer) {
    long timeNs = footer.producerTimeNs();
    out.printf(
        "  produced by   %s at %s%n",
        printable(footer.agent()),
        Instant.ofEpochSecond(timeNs / 1_000_000_000, timeNs % 1_000_000_000));
    footer
        .finality()
        .ifPresent(
            certificate ->
                out.printf(
                    "  finalizes     slot %d, block %s, %s; not verified%n",
                    certificate.slot(),
                    certificate.blockId(),
                    certificate.isFast() ? "in one round" : "in two rounds"));
  }

  /// Replaces each character of the Unicode category C (control, format, unassigned and similar)
  /// with `?`, so that untrusted text is safe to print to a terminal.
  private static String printable(String text) {
    return text.replaceAll("\\p{C}", "?");
  }

  /// Returns the first characters of a Merkle root, or the word "nothing" if there is no root.
  private static String abbreviate(Optional<?> root) {
    return root.map(value -> value.toString().substring(0, ROOT_PREFIX_LENGTH)).orElse("nothing");
  }
}
