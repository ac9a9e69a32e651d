/// The node's ledger. Internal to the node.
@NullMarked
package org.vexor.runtime.ledger;

import org.jspecify.annotations.NullMarked;
