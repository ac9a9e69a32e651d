/// Socket reads with a deadline ([DeadlineInputStream]), file checks ([StoredFiles]), the waits of
/// `close()` ([Shutdown]) and metric declarations ([Metrics]). Not a public API.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.base.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
