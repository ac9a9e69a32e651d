/// HTTP forward proxying: requests for absolute-form `http` URLs (RFC 9112 §3.2.2). The package is
/// used by the MASQUE proxy, and by the client's local SOCKS and HTTP proxy listener.
///
/// Start with [ForwardStream], which sends such a request over a TCP tunnel and runs on the event
/// loop of the client's stream. An origin server receives one validated request per connection,
/// without `Proxy-` fields. A truncated response is never passed on as complete.
@NullMarked
package org.vexor.masque.forward;

import org.jspecify.annotations.NullMarked;
