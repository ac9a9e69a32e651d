/// Publishes entry batches and slot statuses to NATS JetStream.
///
/// [NatsQueue] collects the live events and a replay of the finalized blocks in the ledger.
/// [NatsPublisher] turns them into messages, and publishes any missing parts of a block before the
/// block's `final` status. Start with [NatsFeed].
@NullMarked
package org.vexor.serve.stream.nats;

import org.jspecify.annotations.NullMarked;
