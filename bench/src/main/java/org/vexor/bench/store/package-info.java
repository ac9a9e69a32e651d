/// The cost of storing shreds in Vexor's ledger and in RocksDB, which Agave uses. `bench/store`
/// runs [StoreComparison], which starts and kills [StoreTrial] processes. Both stores commit every
/// 20 ms, have the same size limit, and must keep committed shreds after SIGKILL.
@NullMarked
package org.vexor.bench.store;

import org.jspecify.annotations.NullMarked;
