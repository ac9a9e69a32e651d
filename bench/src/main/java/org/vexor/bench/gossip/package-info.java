/// The speed and memory of gossip on one thread, with generated contact infos: [ValueBenchmark] for
/// receiving, [PullBenchmark] for pull responses, and [TableSize] for the heap. A pass that skips
/// any work throws, so that it cannot produce a score.
@NullMarked
package org.vexor.bench.gossip;

import org.jspecify.annotations.NullMarked;
