/// HTTP forwarding ("pages"): absolute-form `http` requests (RFC 9112 §3.2.2), for the proxy and
/// the SOCKS port.
///
/// Start with [PageStream], which runs such a request over a TCP tunnel, on the stream's event
/// loop. An origin server gets one validated request per connection, without proxy fields. A
/// truncated response is never passed on as complete.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.page;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
