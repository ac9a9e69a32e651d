/// Dead peer detection: finds peers that have vanished without closing their connection, such as a
/// killed process, long before the idle timeout. Start with [DeadPeerDetector]. Event loop only.
///
/// A silent peer is sent probes, and the interval between them grows as long as the peer responds.
/// The peer is considered dead if the probes cause ICMP port unreachable errors for at least 2 s,
/// or if it stays silent until the timeout in [SilenceTimes].
///
/// An ICMP error counts only if the peer is silent and the error quotes the peer's connection ID,
/// which an off-path attacker cannot know (RFC 9000 §21.5).
@NullMarked
package org.vexor.quic.liveness;

import org.jspecify.annotations.NullMarked;
