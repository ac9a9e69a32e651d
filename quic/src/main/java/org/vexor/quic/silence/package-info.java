/// Dead peer detection: finds peers that vanished without closing, such as a killed process, long
/// before the idle timeout. Start with [SilenceWatch]. Event loop only.
///
/// A silent peer is probed, at growing intervals while it responds. It is dead if its probes cause
/// ICMP port unreachable errors for 2 s, or if it stays silent until the timeout.
///
/// An ICMP error counts only if the peer is silent and the error quotes its connection ID, which an
/// off-path attacker cannot know (RFC 9000 §21.5).
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.quic.silence;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
