package org.vexor.localnet;

import java.util.concurrent.atomic.AtomicLong;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;

/// A block that can be the parent of another.
///
/// @param blockhash the hash of its last entry
/// @param lastRoot the Merkle root of its last FEC set
/// @param producerTimeNs the Unix time in its footer
/// @param holders the bit set of nodes that have it
record Tip(BlockRef block, Hash blockhash, Hash lastRoot, long producerTimeNs, AtomicLong holders) {
  boolean isHeldBy(int node) {
    return (holders.get() >> node & 1) != 0;
  }

  void addHolder(int node) {
    long _ = holders.accumulateAndGet(1L << node, (before, bit) -> before | bit);
  }
}
