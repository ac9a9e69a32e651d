/// Load generators for MASQUE proxies. Each run prints one JSON line.
///
/// [EchoPump] can saturate one core of any CONNECT-UDP proxy, which the Go client cannot while it
/// shares a core with the echo server. [IpClients] measures the setup of IP tunnels.
@NullMarked
package org.vexor.bench.masque;

import org.jspecify.annotations.NullMarked;
