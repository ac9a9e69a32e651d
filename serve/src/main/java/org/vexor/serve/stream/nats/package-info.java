/// Publishes entry batches and slot statuses to NATS JetStream.
///
/// [NatsQueue] collects the live events and a replay of the finalized blocks in the ledger.
/// [NatsPublisher] keeps the stream's position, and [BlockPublisher] publishes any missing parts of
/// a block before its `final` status. [StreamFollower] learns what other publishers have added.
/// Message IDs must stay as released, since the server deduplicates across releases by them. Start
/// with [NatsFeed].
///
/// ## Recovery
///
/// After each connect, a node continues where the stream ends, or at its [CheckpointFile] if no
/// status is retained. It does not publish slots below the oldest retained status again, unless a
/// retained `gap` covers them.
///
/// If the server has lost the whole stream, the node publishes the slots since its own start again,
/// as blocks or gaps, even if another node has continued with later slots. If the new stream has a
/// size limit or has already removed messages, a replay could evict newer ones. The slots before
/// its contents then become a `stream_lost` gap, which no node fills, and which may include slots
/// whose `final` has expired. Without finality, a loss can also repeat the slots around a block
/// that was published late, or report them as a gap.
@NullMarked
package org.vexor.serve.stream.nats;

import org.jspecify.annotations.NullMarked;
