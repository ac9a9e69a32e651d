/// Evaluates the host's firewall rules for a UDP port, because AF_XDP bypasses them. The entry
/// point is [Firewall].
@NullMarked
package org.vexor.packet.xdp.firewall;

import org.jspecify.annotations.NullMarked;
