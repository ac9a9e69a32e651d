package org.vexor.localnet;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.localnet.chain.ChainView;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.localnet.chain.RecentBlocks;

/// The state shared by the components of a localnet.
///
/// @param chain the recent blocks, as produced by the leaders
/// @param view the chain as the first node sees it
/// @param feed announces each node's complete blocks
/// @param events receives slot events for the tracker
/// @param clockNs monotonic nanoseconds
/// @param clockMs Unix time in milliseconds
record LocalnetContext(
    Cluster cluster,
    LocalnetOptions options,
    EngineFactory engines,
    FaultyNetwork network,
    FaultSchedule faults,
    LeaderPools leaderPools,
    RecentBlocks chain,
    ChainView view,
    BlockFeed feed,
    Consumer<SlotEvent> events,
    LongSupplier clockNs,
    LongSupplier clockMs) {}
