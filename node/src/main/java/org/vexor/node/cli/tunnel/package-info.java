/// `vexor tunnel`: one command for each mode of `org.vexor.gateway.tunnel`. Start with
/// [TunnelSession], which holds their shared options, output and signal handling.
///
/// The main thread does the periodic work. Events also arrive on the client's event loops, so
/// printing is synchronized.
@NullMarked
package org.vexor.node.cli.tunnel;

import org.jspecify.annotations.NullMarked;
