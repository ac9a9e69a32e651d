/// Access to private members of Netty's QUIC codec, for the packages that bypass Netty's pipelines.
/// [QuicheCalls] calls the functions of quiche, the native QUIC library. [ChannelCalls] and
/// [CodecCalls] access the state of Netty's channel and codec. Event loop only.
///
/// No other package uses Netty's private members; [NettyInternals] checks that they exist before
/// the first endpoint opens. A connection's native address is valid only until the next call that
/// may close the connection. See `quiche.h`.
@NullMarked
package org.vexor.quic.quiche;

import org.jspecify.annotations.NullMarked;
