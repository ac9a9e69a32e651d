/// The proxy's TCP listener: TLS, then HTTP/2 or HTTP/1.1 by ALPN. Start with [StreamFront];
/// connections run on NIO event loops.
///
/// Connections beyond the total or per-address limit are closed and counted. Handshakes and first
/// requests have timeouts.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.proxy.inbound;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
