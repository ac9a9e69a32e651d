/// Backend selection with fallback: AF_XDP, then io_uring, recvmmsg and `DatagramChannel`. The
/// entry point is [PacketEngines].
///
/// Automatic selection always opens an engine. An explicitly requested backend either opens or
/// fails, without fallback. If several interfaces are plausible for AF_XDP, none is chosen.
/// Predicting the result ([Prospect]) and opening an engine share their code, so the two agree.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.packet.select;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
