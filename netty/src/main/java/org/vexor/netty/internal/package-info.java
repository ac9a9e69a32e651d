/// Netty code that Vexor's modules share. Not a public API. Entry types: [AcceptErrorHandler],
/// [EventLoops] and [PacketLoops].
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.netty.internal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
