/// Tallies votes by stake, aggregates certificates and derives finality. Start with [VotePool],
/// which returns a [PoolVerdict] for each message and queues [PoolEvent]s.
///
/// Vote signatures are verified in aggregate, and only once the votes would produce a certificate
/// or an event. That costs a few checks per slot instead of one per vote. If an aggregate is
/// invalid, its votes are verified individually and the senders of the invalid ones are reported.
///
/// Certificates and fallback events are derived only from verified signatures. State below the last
/// finalized slot is discarded. If a validator casts conflicting votes, only the first counts. Not
/// thread-safe.
@NullMarked
package org.vexor.votor.pool;

import org.jspecify.annotations.NullMarked;
