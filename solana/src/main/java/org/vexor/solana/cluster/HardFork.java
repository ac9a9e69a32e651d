package org.vexor.solana.cluster;

import org.apiguardian.api.API;

/// A hard fork, as recorded at a cluster restart.
///
/// @param slot the slot at which it took effect; u64
/// @param count the number of hard forks at that slot; u64
@API(status = API.Status.MAINTAINED)
public record HardFork(long slot, long count) {}
