/// HTTP/1.1 for client and proxy, with one request per connection. A tunnel carries capsules after
/// an Upgrade (RFC 9298 §3.2), or raw bytes after CONNECT (RFC 9110 §9.3.6). The server also
/// accepts plain HTTP requests that are to be forwarded to an origin server; see
/// [org.vexor.masque.forward].
///
/// Start with [Http1Connection]. Bytes that a client sends before the response never become tunnel
/// data, which prevents request smuggling. A refusal closes the connection. Everything runs on the
/// channel's event loop.
@NullMarked
package org.vexor.masque.http1;

import org.jspecify.annotations.NullMarked;
