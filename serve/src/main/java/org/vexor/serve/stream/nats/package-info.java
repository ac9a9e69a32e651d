/// Publishes entries and slot statuses to NATS JetStream.
///
/// [NatsQueue] consumes the live events and the ledger's finalized chain. [NatsPublisher] turns
/// them into messages, and repairs the stream before each `final`. Entry type: [NatsFeed].
@NullMarked
package org.vexor.serve.stream.nats;

import org.jspecify.annotations.NullMarked;
