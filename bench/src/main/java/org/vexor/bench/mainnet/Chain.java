package org.vexor.bench.mainnet;

import java.util.NavigableMap;

/// The blocks of a run by slot.
///
/// @param produced includes the blocks of skipped slots
/// @param finalized the finalized chain
record Chain(NavigableMap<Long, Block> produced, NavigableMap<Long, Block> finalized) {}
