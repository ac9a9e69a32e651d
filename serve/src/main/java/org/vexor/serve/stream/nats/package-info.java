/// Publishes entry batches and slot statuses to NATS JetStream.
///
/// [NatsQueue] collects the live events and a replay of the finalized blocks in the ledger.
/// [NatsPublisher] keeps the stream's position, and [BlockPublisher] publishes any missing parts of
/// a block before its `final` status. [StreamFollower] learns what other publishers have added.
/// Message IDs must stay as released, since the server deduplicates across releases by them. Start
/// with [NatsFeed].
@NullMarked
package org.vexor.serve.stream.nats;

import org.jspecify.annotations.NullMarked;
