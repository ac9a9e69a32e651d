/// A portable, unprivileged [org.vexor.packet.PacketEngine] based on `DatagramChannel`. Start with
/// [ChannelEngine].
///
/// It makes a system call and allocates for each datagram, so it is the last fallback.
@NullMarked
package org.vexor.packet.channel;

import org.jspecify.annotations.NullMarked;
