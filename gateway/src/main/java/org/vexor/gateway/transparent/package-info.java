/// The nftables and routing rules that divert traffic to [org.vexor.masque.local.TransparentProxy].
/// Start with [TransparentRules], which one thread opens and maintains.
///
/// Packets are marked on output, routed to the loopback, and diverted there by TPROXY; without
/// TPROXY, TCP uses REDIRECT. Only Vexor's own tables are changed. Inbound connections are
/// unaffected.
@NullMarked
package org.vexor.gateway.transparent;

import org.jspecify.annotations.NullMarked;
