/// Runs a node's ledger: opens the store, and provides the workers that write and repair it, and
/// its status row. Start with [Ledger], whose inputs are thread-safe.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.runtime.ledger;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
