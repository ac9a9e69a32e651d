/// HTTP/3 for client and proxy, built on [org.vexor.quic] and Netty's HTTP/3 codec. Start with
/// [Http3Connection]; everything runs on its event loop.
///
/// Netty parses the settings for Extended CONNECT and datagrams, but does not enforce them, so this
/// package does. It waits for the peer's SETTINGS before sending a request (RFC 9220 §3), sends
/// datagrams only if both sides enabled them, and closes the connection if a setting has an invalid
/// value (RFC 9297 §2.1.1).
@NullMarked
package org.vexor.masque.http3;

import org.jspecify.annotations.NullMarked;
