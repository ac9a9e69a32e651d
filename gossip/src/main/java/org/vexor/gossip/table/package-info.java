/// The CRDS table, which stores the newest value of each label. Start with
/// [org.vexor.gossip.table.CrdsTable]; see docs/wire-formats.md §11 for the rules.
///
/// The number of owners exceeds its limit by at most 10%. Eviction takes the lowest stake first
/// and, among equal stakes, the newest owner, so that a flood of new identities does not displace
/// established ones. Callers verify signatures and supply the time: `nowMs` is monotonic, and
/// `unixMs` is the wall clock. Not thread-safe.
@NullMarked
package org.vexor.gossip.table;

import org.jspecify.annotations.NullMarked;
