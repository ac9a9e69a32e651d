/// Netty code that Vexor's modules share. Not a public API. Entry types: [AcceptErrorHandler],
/// [EventLoops] and [PacketLoops].
@NullMarked
package org.vexor.netty.internal;

import org.jspecify.annotations.NullMarked;
