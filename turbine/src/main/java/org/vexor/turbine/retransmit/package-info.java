/// Turbine retransmission. Start with [Retransmitter].
///
/// ```
/// verifying thread ──▶ RetransmitQueue ──▶ Retransmitter (own thread and port) ──▶ children in the tree
/// ```
///
/// Shreds from Turbine and recovered shreds are retransmitted, within a rate limit; repaired shreds
/// never are. [Discretion] withholds shreds from sources that forbid forwarding. The verifying
/// thread never blocks. Source: Agave, turbine/src/retransmit_stage.rs.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.turbine.retransmit;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
