/// Runs and watches the agents of a node. No failure is silent: an exception is counted and logged,
/// a stall degrades the status, and an `Error` fails the node. Entry type: [Supervisor].
@NullMarked
package org.vexor.runtime.supervisor;

import org.jspecify.annotations.NullMarked;
