/// The HTTP/1.1 and WebSocket client, on Netty.
///
/// [HttpClient] sends requests over pooled connections, on its own event loop or on the caller's.
/// [ReconnectingWebSocket] keeps a WebSocket open, with pings, failover and backoff. Both connect
/// through [org.vexor.base.net.Connector].
///
/// Invariants: routing, name resolution and certificate checks never run on an event loop; a
/// response body is read only as fast as it is consumed.
@NullMarked
package org.vexor.solana.http;

import org.jspecify.annotations.NullMarked;
