/// Fetches and caches per-epoch cluster data, for the node and for standalone senders. Not a public
/// API. Entry type: [ScheduleLoader].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.tpu.leader.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
