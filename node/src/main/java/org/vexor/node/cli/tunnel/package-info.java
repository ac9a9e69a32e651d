/// `vexor tunnel`: one command for each tunnel mode (UDP, SOCKS, transparent and IP) that
/// `org.vexor.gateway.tunnel` implements. Start with [TunnelSession], which holds the options,
/// output and signal handling that the commands share.
///
/// The main thread does the periodic work. Events also arrive on the proxy client's event loops, so
/// printing is synchronized.
@NullMarked
package org.vexor.node.cli.tunnel;

import org.jspecify.annotations.NullMarked;
