/// HTTP forward proxying: requests for absolute-form `http` URLs (RFC 9112 §3.2.2), which this
/// package calls pages. Used by the MASQUE proxy and by the client's local SOCKS and HTTP port.
///
/// Start with [PageStream], which sends such a request over a TCP tunnel, on the stream's event
/// loop. An origin server receives one validated request per connection, without `Proxy-` fields. A
/// truncated response is never passed on as complete.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.page;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
