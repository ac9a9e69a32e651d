/// Address lookup tables: fetched over RPC or learned from blocks, cached, and saved with the
/// ledger.
@NullMarked
package org.vexor.serve.stream.table;

import org.jspecify.annotations.NullMarked;
