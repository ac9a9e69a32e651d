/// The MASQUE client: UDP tunnels that survive reconnection. The entry point is [MasqueClient].
///
/// The client races HTTP/3 against HTTP/2 and HTTP/1.1, checks liveness, reconnects with backoff,
/// and returns to HTTP/3 when UDP works again. All of this runs on one event loop, called the
/// control event loop. Any thread may send on a tunnel; payloads pass through a bounded queue to
/// the event loop of the tunnel's connection.
///
/// A payload is either sent once or counted as dropped. Order is preserved while a tunnel stays on
/// one connection. Proxy failures appear as tunnel states, never as exceptions.
@NullMarked
package org.vexor.masque.client;

import org.jspecify.annotations.NullMarked;
