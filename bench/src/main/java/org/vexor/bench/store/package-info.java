/// The cost of a long ledger, for `bench/long-ledger`.
@NullMarked
package org.vexor.bench.store;

import org.jspecify.annotations.NullMarked;
