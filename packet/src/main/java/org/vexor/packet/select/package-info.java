/// Backend selection with fallback. The entry point is [PacketEngines].
///
/// ```
///  Selection ──▶ Ladder: AF_XDP ─failed─▶ io_uring ─failed─▶ recvmmsg ─failed─▶ DatagramChannel
///                           │                │ outcome, remedy   │                    │
///                           └────────────────┴──▶ SelectedEngine ◀┴───────────────────┘   report() = engine's + attempts
/// ```
///
/// `auto` always opens an engine. An explicitly requested backend opens or fails, without fallback.
/// An ambiguous interface is never guessed. Probing ([Prospect]) and opening use the same
/// [Candidate], so they agree.
@NullMarked
package org.vexor.packet.select;

import org.jspecify.annotations.NullMarked;
