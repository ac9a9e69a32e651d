/// `vexor proxy`: the options, start-up lines and access log of the proxy that
/// `org.vexor.gateway.proxy` runs. Start with [ProxyCommand].
///
/// The main thread performs reloads and other periodic work. [AccessLogFile] is called on the
/// proxy's event loops, and must not block.
@NullMarked
package org.vexor.node.cli.proxy;

import org.jspecify.annotations.NullMarked;
