/// `vexor run`: builds a node's configuration from its options, and runs the node until it is
/// stopped. Start with [RunCommand], then [NodeOptions].
///
/// Options are read on the main thread, which then waits in [NodeSignals]. [BlockEvents] and
/// [FinalityEvents] are called on the node's threads, and must not block.
@NullMarked
package org.vexor.node.cli.run;

import org.jspecify.annotations.NullMarked;
