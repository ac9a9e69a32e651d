package org.vexor.turbine.block;

import org.vexor.base.MemoryBudget;
import org.vexor.turbine.fec.FecSets.CodeRebuild;

/// The options of a [BlockAssembler].
///
/// @param codeRebuild when missing coding shreds are recovered
/// @param maxSlots the maximum number of open slots; a further slot causes an eviction
/// @param maxBytes the maximum memory for the shreds of all open slots
/// @param maxAgeNs the time from a slot's first shred until [BlockAssembler#expire] abandons the
///   slot
/// @param checks what to verify and compute for each block
public record AssemblerOptions(
    CodeRebuild codeRebuild, int maxSlots, long maxBytes, long maxAgeNs, BlockChecks checks) {
  /// The lowest valid `maxBytes`. It is enough for the shreds of a few FEC sets.
  private static final long MIN_BYTES = 1 << 20;

  /// Validates the limits.
  public AssemblerOptions {
    if (maxSlots < 1 || maxBytes < MIN_BYTES || maxAgeNs < 1) {
      throw new IllegalArgumentException(
          "maxSlots %d, maxBytes %d, maxAgeNs %d: the minimums are 1, %d and 1"
              .formatted(maxSlots, maxBytes, maxAgeNs, MIN_BYTES));
    }
  }

  /// Returns the options for a live node: at most 128 open slots, and one minute for Turbine and
  /// repair to complete a slot. The memory limit is 256 MiB (enough for 100 slots of 68 FEC sets
  /// each), and falls to 40 MiB as the heap shrinks below 1.5 GiB.
  public static AssemblerOptions live(BlockChecks checks) {
    return new AssemblerOptions(
        CodeRebuild.WITH_MISSING_DATA,
        128,
        MemoryBudget.ASSEMBLER.bytes(),
        60_000_000_000L,
        checks);
  }
}
