/// `vexor run`: builds a node's configuration from its options, and runs the node until it is
/// stopped. Start with [RunCommand], then [NodeOptions].
///
/// Options are read on the main thread, which then waits in [NodeSignals]. [BlockEvents] and
/// [FinalityEvents] are called on the node's threads, so their output is queued. As an exception,
/// if `--events` goes to a regular file, [FinalityEvents] waits up to a second for each of its
/// events to be written.
@NullMarked
package org.vexor.node.cli.run;

import org.jspecify.annotations.NullMarked;
