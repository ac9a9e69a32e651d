/// Streams a node's transactions and finality over gRPC, server-sent events and NATS.
///
/// One thread, the stream thread, assembles shreds into entry batches, matches filters and
/// serializes each update once. Socket I/O, compression, request parsing, ledger reads, lookup
/// table fetches and NATS publishing run on other threads, so that no consumer can delay the stream
/// thread. The thread that verifies shreds takes its place while it holds the `StreamLock`, so what
/// is confined to the stream thread is guarded by that lock. See docs/streams.md and docs/nats.md.
@NullMarked
package org.vexor.serve.stream;

import org.jspecify.annotations.NullMarked;
