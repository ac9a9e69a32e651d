package org.vexor.turbine.block;

import java.util.Optional;
import org.vexor.solana.Hash;

/// A summary of one FEC set.
///
/// @param fecSetIndex the index of its first data shred
/// @param merkleRoot the root that the leader signed
/// @param chainedRoot the root of the previous set; empty for an unchained set
/// @param data the number of distinct data shreds received
/// @param code the number of distinct coding shreds received
/// @param resigned whether its shreds end with a retransmitter signature
/// @param discarded whether the set was discarded because recovery contradicted its root
public record SetSummary(
    int fecSetIndex,
    Hash merkleRoot,
    Optional<Hash> chainedRoot,
    int data,
    int code,
    boolean resigned,
    boolean discarded) {}
