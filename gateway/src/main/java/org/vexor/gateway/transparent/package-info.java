/// Rules of the kernel that lead a network namespace's own traffic into
/// [org.vexor.masque.front.TransparentFront].
///
/// ```
/// a program ─▶ output: RedirectRules marks ─▶ MarkedRoutes: to the loopback ─▶ prerouting: TPROXY ─▶ the front
/// without TPROXY, TCP alone:    output: RedirectRules ─▶ REDIRECT ───────────────────────────────▶ the front
/// ```
///
/// Invariants: one table of our own in nftables, nobody else's is touched; it goes with this
/// process, however that ends, where the kernel knows owners of tables (5.12), and otherwise at its
/// end or the next start; connections that others open to this host, or that were open before, go
/// on as they were. Entry type: [TransparentRules].
@NullMarked
package org.vexor.gateway.transparent;

import org.jspecify.annotations.NullMarked;
