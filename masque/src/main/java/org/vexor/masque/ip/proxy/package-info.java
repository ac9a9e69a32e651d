/// The CONNECT-IP proxy (RFC 9484). Start with [IpDesk], configured by an [IpService].
///
/// Each request has an `IpSession`, with a lease from the [IpPool], and an `IpForwarder`; both run
/// on the stream's event loop. Packets go to the kernel or straight to another client, under the
/// same access policy as CONNECT-UDP. An address has one holder at a time, and is released however
/// its tunnel ends.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.ip.proxy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
