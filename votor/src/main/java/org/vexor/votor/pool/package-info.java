/// Tallies votes by stake, aggregates certificates and derives finality. Start with [VotePool],
/// which returns a [PoolVerdict] for each message and queues [PoolEvent]s.
///
/// Vote signatures are verified in aggregate, and only once they would change the outcome. That
/// costs a few checks per slot instead of one per vote. If an aggregate is invalid, its votes are
/// verified individually and the senders are reported.
///
/// Events rest only on verified signatures. State below the finalized root is discarded. Of a
/// validator's conflicting votes, the first counts. Not thread-safe.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.votor.pool;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
