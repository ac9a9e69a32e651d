/// Route selection: each connection goes directly or through a tunnel, according to a
/// [RoutePolicy]. Start with [PathSelector], which is thread-safe.
///
/// A [Route] is usually a QUIC client that is bound to a local port or to a tunnelled port; this
/// package does not depend on how tunnels work. If both routes are tried at once, the slower
/// connection is closed. Each [RouteDecision] records the chosen route, the reason and every
/// attempt, even if no route worked.
@NullMarked
package org.vexor.quic.path;

import org.jspecify.annotations.NullMarked;
