package org.vexor.turbine.store;

import java.util.Locale;
import org.vexor.solana.certificate.BlockRef;

/// One step of the finalized chain: a block or a gap. The slot ranges of consecutive entries
/// adjoin.
public sealed interface ChainEntry {
  /// The first slot that the entry accounts for.
  long firstSlot();

  /// The last slot that the entry accounts for.
  long lastSlot();

  /// A finalized block. The slots between it and its parent were skipped.
  record Block(BlockRef block, long parentSlot) implements ChainEntry {
    @Override
    public long firstSlot() {
      return parentSlot + 1;
    }

    @Override
    public long lastSlot() {
      return block.slot();
    }
  }

  /// Slots whose finalized blocks were not delivered. Some of them may have been skipped.
  record Gap(long firstSlot, long lastSlot, Reason reason) implements ChainEntry {
    /// The range and the reason, for a message.
    public String describe() {
      return "gap in slots %d to %d: %s".formatted(firstSlot, lastSlot, reason.description);
    }
  }

  /// Why there is a gap. Stored by ordinal: append only.
  enum Reason {
    /// Repair timed out.
    UNAVAILABLE("no peer served the missing blocks in time"),
    /// The slots lie further back than repair may reach.
    BACKFILL_LIMIT("beyond the backfill limit"),
    /// Turbine lost blocks and the node does not repair.
    REPAIR_DISABLED("blocks were lost and repair is off"),
    /// The ledger could not record the blocks.
    NOT_STORED("the blocks are not in the ledger"),
    /// A stream dropped entries of the blocks.
    OVERLOADED("the stream could not keep up"),
    /// A stream cannot parse a batch of the block.
    UNREADABLE("a batch is invalid or has an unknown format; upgrade Vexor");

    private final String description;

    Reason(String description) {
      this.description = description;
    }

    /// The name in JSON and metrics.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
