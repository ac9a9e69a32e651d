/// `vexor status` ([StatusCommand]): queries the status socket of a running process, with the
/// client in `org.vexor.node.status`. Single-threaded.
@NullMarked
package org.vexor.node.cli.status;

import org.jspecify.annotations.NullMarked;
