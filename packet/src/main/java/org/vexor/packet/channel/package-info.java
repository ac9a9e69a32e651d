/// A portable, unprivileged [org.vexor.packet.PacketEngine] based on `DatagramChannel`. Start with
/// [ChannelEngine].
///
/// It makes a system call and allocates for each datagram, so it is the last fallback.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.packet.channel;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
