/// `vexor run`: builds a node's configuration from its options, and runs the node until it is
/// stopped. Start with [RunCommand], then [NodeOptions].
///
/// Options are read on the main thread, which then waits in [NodeSignals]. [BlockEvents] and
/// [FinalityEvents] are called on the node's threads, so their output is queued. The only wait is
/// that of [FinalityEvents], for up to a second, until an event has been written to the `--events`
/// file.
@NullMarked
package org.vexor.node.cli.run;

import org.jspecify.annotations.NullMarked;
