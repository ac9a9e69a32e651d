/// The `vexor proxy` command: its options, start-up messages and access log. The proxy itself is in
/// `org.vexor.gateway.proxy`. Start with [ProxyCommand].
///
/// The main thread performs reloads and other periodic work. The proxy's event loops pass records
/// to [AccessLogFile], which writes them on its own thread so that the event loops do not block.
@NullMarked
package org.vexor.node.cli.proxy;

import org.jspecify.annotations.NullMarked;
