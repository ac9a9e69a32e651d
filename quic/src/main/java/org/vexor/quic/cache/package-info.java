/// A cache of client connections; start with [ConnectionCache], which is thread-safe.
///
/// Each server has one entry, which is connecting, open or backing off. A lost connection is
/// reopened with exponential backoff and jitter while its entry is in use. Unused entries are
/// closed, as is the least recently used entry when the cache is full.
///
/// Each entry has at most one connection or connection attempt, except while it switches to a
/// better route, such as from a tunnel to the direct route. Each [CacheEvent] is counted and
/// reported to a [CacheObserver]. The caller supplies the clock and the random generator.
@NullMarked
package org.vexor.quic.cache;

import org.jspecify.annotations.NullMarked;
