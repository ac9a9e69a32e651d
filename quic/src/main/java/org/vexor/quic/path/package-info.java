/// Route selection: each connection goes directly or through a tunnel, according to a
/// [RoutePolicy]. Start with [PathSelector], which is thread-safe.
///
/// A [Route] is usually a QUIC client on a local port or on a tunnel's port; this package does not
/// know how tunnels work. The loser of a race is closed. Each [RouteDecision] records the route,
/// the reason and every attempt, also when none worked.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.quic.path;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
