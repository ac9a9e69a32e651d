/// Cluster parameters: the genesis hash, the [ShredVersion], stakes, the [LeaderSchedule] and the
/// slot duration, with parsers for the formats of RPC and the Solana CLI.
///
/// Schedules are immutable, and their lookups do not allocate. All public types are thread-safe.
@NullMarked
package org.vexor.solana.cluster;

import org.jspecify.annotations.NullMarked;
