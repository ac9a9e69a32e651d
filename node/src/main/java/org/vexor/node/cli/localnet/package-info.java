/// `vexor localnet`: runs a cluster in this process. Start with [LocalnetCommand]. [LocalnetOutput]
/// prints a live table, plain lines or JSON lines, and [LocalnetRpc] implements the JSON-RPC
/// methods.
///
/// The main thread runs the cluster and prints the output. RPC methods are called on the RPC
/// server's threads.
@NullMarked
package org.vexor.node.cli.localnet;

import org.jspecify.annotations.NullMarked;
