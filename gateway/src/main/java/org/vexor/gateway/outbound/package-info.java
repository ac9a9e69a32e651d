/// By which way JSON-RPC and WebSockets of this process leave: whatever uses `java.net.http`.
///
/// ```
/// HTTPS_PROXY, HTTP_PROXY, ALL_PROXY, NO_PROXY ─▶ ProxyVariables ─┐
///                     the node's MASQUE proxy ─▶ HttpDetour ──────┴▶ HttpWays ─▶ the JVM's ProxySelector, Authenticator
/// ```
///
/// Invariants: this host is never reached by a proxy; a variable that names none that can be used
/// is said by whoever needs it, and nothing goes past it; what they name comes before the node's
/// own proxy; no credentials in any message. Entry type: [HttpWays].
@NullMarked
package org.vexor.gateway.outbound;

import org.jspecify.annotations.NullMarked;
