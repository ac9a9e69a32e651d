/// An in-process simulated network, for tests and for whole clusters on a simulated clock. Start
/// with [MemoryNetwork].
///
/// ```
///  MemoryEngine ──flush──▶ MemoryNetwork: loss, duplication, delay, reordering ──doWork, when due──▶ MemoryEngine
/// ```
///
/// A run is deterministic for a given seed and clock if one thread drives all engines. Engines may
/// also run on different threads, which then share one lock. Every committed datagram is delivered
/// or counted as dropped; duplicates are counted separately.
@NullMarked
package org.vexor.packet.memory;

import org.jspecify.annotations.NullMarked;
