package org.vexor.localnet;

import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.localnet.chain.ChainView;
import org.vexor.localnet.chain.Intake;
import org.vexor.localnet.chain.RecentBlocks;

/// The state that the parts of a localnet share.
///
/// @param chain of blocks as their leaders make them
/// @param view the chain as the first node sees it
/// @param feed tells which node has which block
/// @param events of slots, for the tracker
/// @param clockNs monotonic nanoseconds
/// @param clockMs unix milliseconds
record LocalnetContext(
    Cluster cluster,
    LocalnetOptions options,
    EngineFactory engines,
    FaultyNetwork network,
    FaultSchedule faults,
    Intake intake,
    RecentBlocks chain,
    ChainView view,
    BlockFeed feed,
    Consumer<SlotEvent> events,
    LongSupplier clockNs,
    LongSupplier clockMs) {}
