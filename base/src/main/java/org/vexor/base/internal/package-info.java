/// Socket reads with a deadline ([DeadlineInputStream]), file checks ([StoredFiles]), the waits of
/// `close()` ([Shutdown]) and metric declarations ([Metrics]). Not a public API.
@NullMarked
package org.vexor.base.internal;

import org.jspecify.annotations.NullMarked;
