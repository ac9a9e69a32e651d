/// The status socket behind `vexor status`: [StatusServer] sends a [StatusDocument], [StatusClient]
/// fetches it, and [StatusTable] formats it.
///
/// A request never blocks a packet thread.
@NullMarked
package org.vexor.node.status;

import org.jspecify.annotations.NullMarked;
