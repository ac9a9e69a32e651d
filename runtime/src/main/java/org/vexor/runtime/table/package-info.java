/// Resolves address lookup tables. The tables are fetched over RPC or learned from received blocks,
/// cached in memory, and saved to a file in the ledger directory.
@NullMarked
package org.vexor.runtime.table;

import org.jspecify.annotations.NullMarked;
