/// Measures stream latency through `vexor run`: from sending the shred that completes a batch to
/// receiving its transactions over gRPC, on one clock. Entry type: [StreamLatency], run by
/// `bench/streams`. [TransactionLatency] compares receivers, and is run by `bench/latency`.
@NullMarked
package org.vexor.bench.stream;

import org.jspecify.annotations.NullMarked;
