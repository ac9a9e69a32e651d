/// Runs a node's ledger: opens the store, and provides the workers that write and repair it, and
/// its status row. Start with [Ledger], whose inputs are thread-safe.
@NullMarked
package org.vexor.runtime.ledger;

import org.jspecify.annotations.NullMarked;
