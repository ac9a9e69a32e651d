/// Shred verification, block reassembly and shredding. Start with [Blocks]. The subpackages are:
///
/// ```
/// capture     shred capture files
/// shred       parsing and sanitization
/// merkle      Merkle roots and proofs
/// erasure     Reed-Solomon coding
/// fec         FEC set collection and recovery
/// verify      leader signature verification, once per FEC set
/// block       block reassembly and proof-of-history verification
/// entries     entry streaming before a block is complete
/// tvu         the receive pipeline on a UDP port
/// source      additional shred sources
/// repair      requesting and serving missing shreds
/// tree        the Turbine broadcast tree
/// retransmit  forwarding shreds to children in that tree
/// store       the ledger on disk
/// shredder    shredding of entries
/// ```
///
/// See docs/wire-formats.md §5 to 8 for the formats.
@NullMarked
package org.vexor.turbine;

import org.jspecify.annotations.NullMarked;
