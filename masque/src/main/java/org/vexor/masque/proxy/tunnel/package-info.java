/// The proxy's tunnels, from the admission of a request until the tunnel ends. Start with
/// [RequestRouter], the request dispatcher. Each tunnel has a [Session], and runs on its stream's
/// event loop.
///
/// A tunnel's socket, quota permit and stream are released together. Every datagram is forwarded or
/// counted as dropped, and a slow client does not delay other clients.
@NullMarked
package org.vexor.masque.proxy.tunnel;

import org.jspecify.annotations.NullMarked;
