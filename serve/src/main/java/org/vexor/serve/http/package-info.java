/// The HTTP server for JSON-RPC, metrics and the dashboard.
///
/// ```
/// HttpPort ─▶ HttpConnection ─▶ HttpSite ─▶ Responder        one request, on a virtual thread
///                                        ├▶ SocketListener   a WebSocket, one message at a time
///                                        └▶ EventSource      server-sent events
/// ```
///
/// A connection has one request in progress at a time. Request sizes, timeouts and buffered bytes
/// are bounded by [HttpLimits], and [Refusals] counts each violation. [HttpAcceptor] binds the
/// ports, also for `--sse`, and [ConnectionLimit] limits the connections, also for `--grpc`. Entry
/// types: [HttpPort], [HttpSite].
@NullMarked
package org.vexor.serve.http;

import org.jspecify.annotations.NullMarked;
