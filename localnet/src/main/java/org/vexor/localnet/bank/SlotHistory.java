package org.vexor.localnet.bank;

import java.util.List;
import java.util.stream.Stream;

/// A bank's slot, and the slots that its SlotHashes sysvar would list. Immutable.
///
/// @param ancestors the slots of the last 512 blocks on this fork, newest first
record SlotHistory(long slot, List<Long> ancestors) {
  static final SlotHistory GENESIS = new SlotHistory(0, List.of());

  private static final int MAX_ANCESTORS = 512;

  SlotHistory next(long childSlot) {
    return new SlotHistory(
        childSlot,
        Stream.concat(Stream.of(slot), ancestors.stream()).limit(MAX_ANCESTORS).toList());
  }
}
