package org.vexor.turbine.shred;

import static org.vexor.turbine.shred.ShredLayout.*;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// Checks parsed shreds against the rules by which current validators accept them (SIMD-0504), in
/// the same order as Agave's `ledger/src/shred/filter.rs`. One thread calls [#check], and another
/// may update the root slot, which is the latest finalized slot.
public final class ShredFilter {
  /// The maximum number of data shreds, and of coding shreds, in a 400 ms slot. Shorter slots have
  /// lower limits; see [SlotLimits].
  public static final int DEFAULT_INDEX_LIMIT = 32_768;

  private static final VarHandle ROOT;

  static {
    try {
      ROOT = MethodHandles.lookup().findVarHandle(ShredFilter.class, "root", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final int shredVersion;
  private final long slotsAhead;
  private volatile int indexLimit;

  @SuppressWarnings("FieldMayBeFinal") // written through the VarHandle ROOT
  private long root;

  /// Creates a filter.
  ///
  /// @param shredVersion the cluster's shred version
  /// @param rootSlot the latest finalized slot; only later slots are accepted
  /// @param slotsAhead how far beyond the root a slot may be; Agave uses max(500, half an epoch)
  /// @param indexLimit the maximum number of data or coding shreds per slot
  public ShredFilter(int shredVersion, long rootSlot, long slotsAhead, int indexLimit) {
    this.shredVersion = shredVersion;
    this.slotsAhead = slotsAhead;
    this.indexLimit = indexLimit;
    this.root = rootSlot;
  }

  /// Creates a filter with [#DEFAULT_INDEX_LIMIT].
  public ShredFilter(int shredVersion, long rootSlot, long slotsAhead) {
    this(shredVersion, rootSlot, slotsAhead, DEFAULT_INDEX_LIMIT);
  }

  /// Sets the root slot. Only one thread may call it.
  public void advanceRoot(long slot) {
    ROOT.setRelease(this, slot);
  }

  /// Sets the maximum number of shreds per slot. Only one thread may call it.
  public void limit(SlotLimits limits) {
    indexLimit = limits.shreds();
  }

  /// Returns [ShredRefusal#NONE] if a parsed shred passes the filter, or else the reason why not.
  public ShredRefusal check(ShredView shred) {
    if (shred.version() != shredVersion) {
      return ShredRefusal.WRONG_VERSION;
    }
    if (shred.isLegacy()) {
      return ShredRefusal.LEGACY;
    }
    if (!shred.isChained()) {
      return ShredRefusal.UNCHAINED;
    }
    if (shred.proofEntries() != SET_PROOF_ENTRIES) {
      return ShredRefusal.PROOF_LENGTH;
    }
    long rootSlot = (long) ROOT.getAcquire(this); // pairs with the release in advanceRoot
    if (shred.slot() - rootSlot > slotsAhead) {
      return ShredRefusal.SLOT_TOO_FAR_AHEAD;
    }
    if (shred.slot() < rootSlot || (shred.slot() == rootSlot && rootSlot != 0)) {
      return ShredRefusal.SLOT_TOO_OLD;
    }
    int limit = indexLimit;
    if (shred.index() >= limit) {
      return ShredRefusal.INDEX_OUT_OF_BOUNDS;
    }
    int fecSetIndex = shred.fecSetIndex();
    if (fecSetIndex % SET_SHREDS != 0
        || fecSetIndex > limit - SET_SHREDS
        || shred.index() - fecSetIndex < 0
        || shred.index() - fecSetIndex >= SET_SHREDS) {
      return ShredRefusal.FEC_SET_INDEX;
    }
    return shred.isData() ? checkData(shred, rootSlot) : checkCode(shred);
  }

  private static ShredRefusal checkData(ShredView shred, long rootSlot) {
    if ((shred.parentOffset() == 0) != (shred.slot() == 0)) {
      return ShredRefusal.PARENT_OFFSET;
    }
    if (shred.parentSlot() < rootSlot) {
      return ShredRefusal.PARENT_TOO_OLD;
    }
    return shred.isDataComplete() && shred.index() % SET_SHREDS != SET_SHREDS - 1
        ? ShredRefusal.DATA_COMPLETE_INSIDE_SET
        : ShredRefusal.NONE;
  }

  private static ShredRefusal checkCode(ShredView shred) {
    if (shred.dataCount() != SET_SHREDS || shred.codeCount() != SET_SHREDS) {
      return ShredRefusal.GEOMETRY;
    }
    return shred.position() == shred.index() - shred.fecSetIndex()
        ? ShredRefusal.NONE
        : ShredRefusal.POSITION;
  }
}
