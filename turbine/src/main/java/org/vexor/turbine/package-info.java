/// Shred verification, block reassembly and shredding. The entry point is [Blocks].
///
/// ```
/// capture   shred capture files
/// shred     parsing and sanitization
/// merkle    Merkle roots and proofs
/// erasure   Reed-Solomon coding
/// fec       FEC set collection and recovery
/// verify    leader signature verification, once per FEC set
/// block     block reassembly and PoH verification
/// entries   entry streaming before a block is complete
/// tvu       the receive pipeline on a UDP port
/// shredder  shredding of entries
/// ```
///
/// See docs/wire.md §5 to 8 for the formats.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.turbine;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
