/// Reassembles blocks from shreds in bounded memory, and decodes, verifies and summarizes their
/// entries. Start with [BlockAssembler] for live traffic, or [CaptureAssembler] for captures.
///
/// ```
/// ShredView + root -> BlockAssembler -> SlotAssembler -> FecSets
///                          |                 | all data shreds 0..last present
///                          |   Deshredder (payloads -> batches) -> BlockDecoder (entries, PoH, digests)
///                          |                                            |
///                          +-- expired or evicted ----------> BlockListener.abandoned | finished
/// ```
///
/// Every offered shred is counted under exactly one [org.vexor.turbine.fec.ShredFate]. Apart from
/// reception counts, a complete block's summary depends only on the block. Except for
/// [DecodeQueue], the package is single-threaded. It does no I/O, and does not verify shred
/// signatures.
@NullMarked
package org.vexor.turbine.block;

import org.jspecify.annotations.NullMarked;
