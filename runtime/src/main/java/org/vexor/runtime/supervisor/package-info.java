/// Runs and watches the agents of a node. No failure is silent: an exception is counted and logged,
/// a stall degrades the status, and an `Error` fails the node. Entry type: [Supervisor].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.runtime.supervisor;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
