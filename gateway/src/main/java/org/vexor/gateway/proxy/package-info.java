/// Runs `vexor proxy`. Start with [ProxyService], which does its periodic work on the caller's
/// thread.
///
/// [ProxySetup] converts a [ProxyConfig] for the library, and [ProxyReload] applies changes while
/// tunnels stay open. A listener that is not on loopback requires authentication, and a change that
/// needs a restart is reported.
@NullMarked
package org.vexor.gateway.proxy;

import org.jspecify.annotations.NullMarked;
