/// Outbound TCP.
///
/// [Connector] opens every outbound connection of the process. It asks a [Router] whether to
/// connect directly or through an [HttpProxy], and handles proxy authentication, name resolution,
/// timeouts and TLS verification. `ArchitectureTest` forbids other TCP clients.
///
/// Invariants: a name is resolved for each connection, and by the proxy if there is one; no message
/// contains proxy credentials.
@NullMarked
package org.vexor.base.net;

import org.jspecify.annotations.NullMarked;
