/// Configuration, health check and status of the program's MASQUE client.
///
/// ```
/// command line > vexor.toml [masque] > defaults ─▶ ProxyAccess ─▶ ProxyClient (event loops, MasqueClient)
///                                                                    ├─ vexor tunnel: local ports
///                                                                    └─ vexor run: MasqueNode, with a health check
/// ```
///
/// Invariants: no message contains a secret; without a proxy, no thread or socket is created. Entry
/// points: [ProxyAccess] and [MasqueNode].
@NullMarked
package org.vexor.gateway.masque;

import org.jspecify.annotations.NullMarked;
