/// Streams a node's transactions and finality over gRPC, server-sent events and NATS.
///
/// The stream thread joins shreds into batches, matches filters and serializes each update once.
/// Sockets, compression, requests, the ledger, lookup tables and NATS have other threads, so that
/// no consumer can delay it. See docs/streams.md.
@NullMarked
package org.vexor.serve.stream;

import org.jspecify.annotations.NullMarked;
