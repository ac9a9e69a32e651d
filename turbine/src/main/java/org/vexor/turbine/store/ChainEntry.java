package org.vexor.turbine.store;

import java.util.Locale;
import org.apiguardian.api.API;
import org.vexor.solana.certificate.BlockRef;

/// An entry in the sequence of finalized blocks: either a block, or a gap whose blocks are
/// unavailable. Each entry covers a range of slots that starts directly after that of the previous
/// entry.
@API(status = API.Status.STABLE)
public sealed interface ChainEntry {
  /// Returns the first slot that the entry covers.
  long firstSlot();

  /// Returns the last slot that the entry covers.
  long lastSlot();

  /// A finalized block. The entry also covers the skipped slots between the block and its parent.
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

  /// A range of slots whose finalized blocks are unavailable. Some of the slots may have been
  /// skipped, and so have no block.
  record Gap(long firstSlot, long lastSlot, Reason reason) implements ChainEntry {
    /// Returns a description of the range and the reason, for log messages.
    public String describe() {
      return "gap in slots %d to %d: %s".formatted(firstSlot, lastSlot, reason.description);
    }
  }

  /// The reason for a gap. The ordinals are stored on disk, so add new constants only at the end.
  enum Reason {
    /// Repair timed out.
    UNAVAILABLE("no peer served the missing blocks in time"),
    /// The slots are older than the limit up to which the node fetches past blocks.
    BACKFILL_LIMIT("beyond the backfill limit"),
    /// The blocks did not arrive over Turbine, and repair is disabled.
    REPAIR_DISABLED("blocks were lost and repair is off"),
    /// The ledger could not record the blocks.
    NOT_STORED("the blocks are not in the ledger"),
    /// An entry stream dropped shreds of the blocks because its consumer was too slow, or because
    /// their incomplete batches exceeded its memory limit.
    OVERLOADED("the stream could not keep up, or exceeded its memory limit"),
    /// An entry stream could not parse a batch of the block.
    UNREADABLE("a batch is invalid or has an unknown format; upgrade Vexor");

    private final String description;

    Reason(String description) {
      this.description = description;
    }

    /// Returns the reason as a phrase for people.
    ///
    /// @hidden
    public String description() {
      return description;
    }

    /// Returns the name used in JSON and metrics.
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
