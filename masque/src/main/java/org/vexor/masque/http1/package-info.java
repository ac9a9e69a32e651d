/// HTTP/1.1 for client and proxy, with one request per connection. A tunnel carries capsules after
/// an Upgrade (RFC 9298 §3.2), or raw bytes after CONNECT (RFC 9110 §9.3.6). A server also accepts
/// requests to forward ([org.vexor.masque.page]).
///
/// Start with [Http1Connection]. Bytes that precede the response never become tunnel data, which
/// prevents request smuggling, and a refusal closes the connection. Everything runs on the
/// channel's event loop.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.http1;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
