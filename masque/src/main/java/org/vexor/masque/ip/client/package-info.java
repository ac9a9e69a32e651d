/// The CONNECT-IP client (RFC 9484).
///
/// Start with [IpTunnel], which is thread-safe. It opens an `IpLink` per request, and reports each
/// [IpConfiguration] to the owner of the interface. Only packets between assigned addresses and
/// advertised routes pass, in either direction.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.ip.client;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
