/// The `vexor proxy` command: its options, start-up messages and access log. The proxy itself is in
/// `org.vexor.gateway.proxy`. Start with [ProxyCommand].
///
/// The main thread performs reloads and other periodic work. [AccessLogFile] is called on the
/// proxy's event loops, and must not block.
@NullMarked
package org.vexor.node.cli.proxy;

import org.jspecify.annotations.NullMarked;
