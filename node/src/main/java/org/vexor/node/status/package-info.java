/// The status socket behind `vexor status`: [StatusServer] sends a [StatusDocument], [StatusClient]
/// fetches it, and [StatusTable] formats it.
///
/// Requests are served on a dedicated thread, not on a thread that processes packets.
@NullMarked
package org.vexor.node.status;

import org.jspecify.annotations.NullMarked;
