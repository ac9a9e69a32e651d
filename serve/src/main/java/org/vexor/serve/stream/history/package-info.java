/// Blocks in order, from memory and from the ledger, and the cursors that replay them to
/// subscribers. Confined to the stream thread unless noted; a separate thread reads the ledger.
@NullMarked
package org.vexor.serve.stream.history;

import org.jspecify.annotations.NullMarked;
