/// Turbine retransmission: forwarding shreds to this node's children in the broadcast tree. Start
/// with [Retransmitter]. Source: Agave, turbine/src/retransmit_stage.rs.
///
/// ```
/// verifying thread ──▶ RetransmitQueue ──▶ Retransmitter (own thread and port) ──▶ children in the tree
/// ```
///
/// Shreds received over Turbine and shreds recovered by erasure coding are retransmitted, within a
/// rate limit. Shreds obtained through repair requests are not. [ForwardingPolicy] withholds shreds
/// from sources that forbid forwarding. The thread that verifies shreds never blocks on the queue.
@NullMarked
package org.vexor.turbine.retransmit;

import org.jspecify.annotations.NullMarked;
