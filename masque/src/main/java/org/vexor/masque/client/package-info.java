/// The MASQUE client: UDP tunnels that survive reconnection. The entry point is [MasqueClient].
///
/// It races HTTP/3 against HTTP/2 and HTTP/1.1, checks liveness, reconnects with backoff and
/// returns to HTTP/3 when UDP works again, all on one control loop. Any thread may send on a
/// tunnel; payloads pass through a bounded queue to the event loop of their connection.
///
/// A payload is either sent once or counted as dropped. Order is preserved while a tunnel stays on
/// one connection. Proxy failures appear as tunnel states, never as exceptions.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.masque.client;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
