package org.vexor.bench.mainnet;

import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The blocks of a run by slot.
///
/// @param produced includes the blocks of skipped slots
/// @param finalized the finalized chain
/// @param aborted the slots whose leaders aborted their blocks
/// @param reparented the slots whose blocks change their parent
record Chain(
    NavigableMap<Long, Block> produced,
    NavigableMap<Long, Block> finalized,
    Set<Long> aborted,
    Set<Long> reparented) {
  /// Creates a chain without blocks.
  Chain() {
    this(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
  }
}
