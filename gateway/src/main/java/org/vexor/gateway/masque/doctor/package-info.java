/// The checks of `vexor doctor --proxy`: each step from this host to an echo server behind the
/// proxy, over each HTTP version, with a fix for the first step that fails.
///
/// ```
/// DNS ─▶ HTTP/3:      QuicProbe (UDP, path MTU) ─▶ handshake, SETTINGS ─▶ TunnelProbe (tunnel, echo, maximum payload)
///     ─▶ HTTP/2, 1.1: TCP connection            ─▶ handshake, SETTINGS ─▶ TunnelProbe
///                                                          findings ─▶ ProxyDiagnosis
/// ```
///
/// The checks use the client's own dialers. Invariants: no setting of the host or the proxy is
/// changed; steps after a failed one are not reported; no finding contains a secret. Entry point:
/// [ProxyDoctor].
@NullMarked
package org.vexor.gateway.masque.doctor;

import org.jspecify.annotations.NullMarked;
