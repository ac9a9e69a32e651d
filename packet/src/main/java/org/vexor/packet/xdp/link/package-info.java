/// Detects link resets that attaching an XDP program causes, and waits for the link to return. The
/// entry points are [LinkReset] and [ProcessGuard].
@NullMarked
package org.vexor.packet.xdp.link;

import org.jspecify.annotations.NullMarked;
