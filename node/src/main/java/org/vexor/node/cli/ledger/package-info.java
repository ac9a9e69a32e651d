/// `vexor ledger`: inspects, verifies, exports and imports the ledger of `vexor run --ledger`.
/// Start with [LedgerCommand], which lists the subcommands and opens the ledger for them.
///
/// The commands run on the main thread.
@NullMarked
package org.vexor.node.cli.ledger;

import org.jspecify.annotations.NullMarked;
