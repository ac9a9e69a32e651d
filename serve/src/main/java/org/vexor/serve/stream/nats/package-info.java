/// Publishes entries and slot statuses to NATS JetStream.
///
/// [NatsQueue] consumes the live events and the ledger's finalized chain. [NatsPublisher] turns
/// them into messages, and publishes any missing parts of a block before its `final` status. Entry
/// type: [NatsFeed].
@NullMarked
package org.vexor.serve.stream.nats;

import org.jspecify.annotations.NullMarked;
