/// Fetches and caches per-epoch cluster data, for the node and for standalone senders. Not a public
/// API. Entry type: [ScheduleLoader].
@NullMarked
package org.vexor.tpu.leader.internal;

import org.jspecify.annotations.NullMarked;
