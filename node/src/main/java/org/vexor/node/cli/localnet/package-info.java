/// `vexor localnet`: runs a cluster in this process. Start with [LocalnetCommand]. [LocalnetOutput]
/// prints a live table, plain lines or JSON lines.
///
/// The main thread runs the cluster and prints the output.
@NullMarked
package org.vexor.node.cli.localnet;

import org.jspecify.annotations.NullMarked;
