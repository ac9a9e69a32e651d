/// The one HTTP server of the program: JSON-RPC, metrics and the dashboard are paths of it.
///
/// ```
/// HttpPort ─▶ HttpConnection ─▶ HttpSite ─▶ Responder        a request, an answer; on a virtual thread
///                                        ├▶ SocketListener   a WebSocket, its messages one after another
///                                        └▶ EventSource      server-sent events, as long as somebody reads
/// ```
///
/// Invariants: one request of a connection at a time, the next is not even read; a request is short
/// and comes soon, or its connection ends; a reader that does not read costs a bounded number of
/// messages. Entry types: [HttpPort], [HttpSite].
@NullMarked
package org.vexor.serve.http;

import org.jspecify.annotations.NullMarked;
