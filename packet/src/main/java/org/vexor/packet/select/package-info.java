/// Backend selection with fallback: AF_XDP, then io_uring, recvmmsg and `DatagramChannel`. The
/// entry point is [PacketEngines].
///
/// `auto` always opens an engine. An explicitly requested backend opens or fails, without fallback.
/// An ambiguous interface is never guessed. Probing ([Prospect]) and opening share their code, so
/// they agree.
@NullMarked
@API(status = API.Status.STABLE)
package org.vexor.packet.select;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
