package org.vexor.turbine.block;

import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;

/// A summary of one FEC set.
///
/// @param fecSetIndex the index of the set's first data shred
/// @param merkleRoot the Merkle root that the leader signed
/// @param chainedRoot the Merkle root of the previous set; empty if the shreds do not carry it
/// @param data the number of distinct data shreds received
/// @param code the number of distinct coding shreds received
/// @param resigned whether the set's shreds end with a retransmitter signature
/// @param discarded whether the set was discarded because the recovered shreds were invalid or did
///   not match the Merkle root
@API(status = API.Status.STABLE)
public record SetSummary(
    int fecSetIndex,
    Hash merkleRoot,
    Optional<Hash> chainedRoot,
    int data,
    int code,
    boolean resigned,
    boolean discarded) {}
