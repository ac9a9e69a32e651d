package org.vexor.runtime.finality;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.FinalityLog;

/// Decides whether a chain continues that of an earlier run. Old blocks may arrive first, as from a
/// delayed feed, so a recorded chain is given up only if a finalized block contradicts it. A block
/// before all records proves nothing, because the feed and the RPC node may both lag.
///
/// Not thread-safe.
final class ResumePolicy {
  private static final System.Logger LOG = System.getLogger(ResumePolicy.class.getName());

  /// A certificate or an RPC node may trail the ledger by less than this after a quick restart.
  private static final long TOLERANCE_SLOTS = 32;

  enum Decision {
    /// The chain continues after the earlier run.
    RESUME,
    /// The chain starts at the blocks of this run.
    START_NEW_CHAIN,
    /// The earlier run has passed the block, so the chain does not start yet.
    IGNORE
  }

  /// The sources of evidence about a node's ledger.
  ///
  /// @param rpcSlot the RPC node's current slot; empty if there is none, or it does not respond
  /// @param onOtherCluster receives the proof, as a phrase that follows "the ledger"
  record Sources(
      Optional<FinalityLog> log, Supplier<OptionalLong> rpcSlot, Consumer<String> onOtherCluster) {
    static final Sources NONE = new Sources(Optional.empty(), OptionalLong::empty, _ -> {});
  }

  private final long resumeAfter;
  private final Supplier<Sources> sources;
  private boolean hasWarned;

  /// @param resumeAfter the last slot of an earlier run; negative if there was none
  ResumePolicy(long resumeAfter, Supplier<Sources> sources) {
    this.resumeAfter = resumeAfter;
    this.sources = sources;
  }

  long resumeAfter() {
    return resumeAfter;
  }

  /// Decides what a finalized block means for a chain that has not started.
  Decision decide(BlockRef block) {
    if (block.slot() > resumeAfter) {
      return resumeAfter < 0 ? Decision.START_NEW_CHAIN : Decision.RESUME;
    }
    if (sources.get().log().flatMap(FinalityLog::last).isEmpty()) {
      // Nothing is discarded, and resumeAfter may come from one shred for a distant slot.
      OptionalLong rpcSlot = sources.get().rpcSlot().get();
      if (isFarBehind(block.slot()) && isFarBehind(rpcSlot.orElse(block.slot()))) {
        return Decision.START_NEW_CHAIN;
      }
    } else if (reportIfOtherCluster(block)) {
      return Decision.START_NEW_CHAIN;
    }
    if (isFarBehind(block.slot()) && !hasWarned) {
      hasWarned = true;
      LOG.log(
          Level.WARNING,
          ("ignoring the certificate of slot %d and others up to slot %d, where the ledger ends;"
                  + " if the cluster was reset, restart with an empty --ledger directory")
              .formatted(block.slot(), resumeAfter));
    }
    return Decision.IGNORE;
  }

  /// Checks the parent of the first block of a resumed chain against the ledger.
  void checkParent(BlockRef parent) {
    boolean _ = reportIfOtherCluster(parent);
  }

  private boolean reportIfOtherCluster(BlockRef block) {
    Sources known = sources.get();
    long slot = block.slot();
    try {
      if (known.log().isPresent()
          && known.log().get().contradicts(new ChainEntry.Block(block, slot - 1))) {
        known
            .onOtherCluster()
            .accept("diverges from the cluster's finalized chain at slot " + slot);
        return true;
      }
    } catch (IOException _) {
      // An unreadable record proves nothing. The ledger's status reports the failure.
    }
    return false;
  }

  private boolean isFarBehind(long slot) {
    return resumeAfter - slot >= TOLERANCE_SLOTS;
  }
}
