package org.vexor.turbine.block;

import org.apiguardian.api.API;
import org.vexor.solana.entry.EntryRefusal;

/// A summary of one entry batch.
///
/// @param lastIndex the index of the data shred that ends the batch
/// @param bytes the total payload size of the batch's shreds
/// @param consumed the number of bytes that the entries occupy; the rest is padding
/// @param entries the number of entries; 0 for a block marker
/// @param transactions the number of transactions
/// @param refusal the parse error found at offset `consumed`, or [EntryRefusal#NONE] if the batch
///   is well-formed
@API(status = API.Status.STABLE)
public record BatchSummary(
    int lastIndex, int bytes, int consumed, int entries, int transactions, EntryRefusal refusal) {}
