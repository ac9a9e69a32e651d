package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.vexor.base.StoredFiles;
import org.vexor.runtime.status.ConfigException;
import org.vexor.turbine.store.StoreContent;
import picocli.CommandLine.Command;

/// `vexor ledger`: the parent of the commands that operate on a ledger, the directory in which
/// `vexor run --ledger` stores shreds and the finality of blocks.
@Command(
    name = "ledger",
    description = {
      "Inspect, export or import a ledger.",
      "Example: vexor ledger info /var/lib/vexor/ledger",
      "It is safe to read a ledger while a node is writing to it."
    },
    subcommands = {
      LedgerInfoCommand.class,
      LedgerSlotCommand.class,
      LedgerVerifyCommand.class,
      LedgerExportCommand.class,
      LedgerImportCommand.class
    })
public final class LedgerCommand {
  /// The maximum distance between the first and the last slot of a batch that [#count] reads.
  private static final long BATCH_SLOTS = 16_384;

  /// The number of stored slots and shreds in a range.
  record Count(long slots, long shreds) {}

  /// Opens a ledger read-only.
  ///
  /// @throws ConfigException if the directory does not exist, contains no ledger or cannot be read
  static StoreContent open(Path directory) throws ConfigException {
    try {
      if (!StoredFiles.isDirectory(directory)) {
        throw new ConfigException(
            directory
                + (StoredFiles.exists(directory) ? ": not a directory" : ": no such directory"));
      }
      StoreContent content = StoreContent.open(directory);
      if (content.files() == 0) {
        throw new ConfigException(
            directory + ": contains no ledger; `vexor run --ledger` creates one");
      }
      return content;
    } catch (IOException e) {
      throw ioFailure(directory, e);
    }
  }

  /// Counts the stored slots and shreds in a range. It reads in batches, so that memory use does
  /// not grow with the size of the ledger.
  static Count count(StoreContent content, SlotSpan span) throws IOException {
    long slots = 0;
    long shreds = 0;
    OptionalLong batchStart = content.lowestSlotFrom(span.first());
    while (batchStart.isPresent() && batchStart.getAsLong() <= span.last()) {
      long batchEnd =
          batchStart.getAsLong() + Math.min(BATCH_SLOTS, span.last() - batchStart.getAsLong());
      for (int shredsInSlot : content.shredCounts(batchStart.getAsLong(), batchEnd).values()) {
        slots++;
        shreds += shredsInSlot;
      }
      batchStart =
          batchEnd == span.last() ? OptionalLong.empty() : content.lowestSlotFrom(batchEnd + 1);
    }
    return new Count(slots, shreds);
  }

  /// Converts an I/O error into an exception whose message names the ledger directory.
  static ConfigException ioFailure(Path directory, IOException cause) {
    return new ConfigException(StoredFiles.describe(directory, cause), cause);
  }
}
