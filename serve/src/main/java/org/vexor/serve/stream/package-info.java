/// Streams a node's transactions and finality over gRPC, server-sent events and NATS.
///
/// One event loop, the stream thread, joins shreds into batches, matches filters and writes to the
/// sockets, since a hand-off would take longer than that work. Parsing requests, reading the
/// ledger, fetching lookup tables and publishing to NATS happen on other threads. See
/// docs/streams.md.
@NullMarked
package org.vexor.serve.stream;

import org.jspecify.annotations.NullMarked;
