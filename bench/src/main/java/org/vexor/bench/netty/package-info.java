/// The choice between Netty's datagram transports and Vexor's, for the QUIC and MASQUE benchmarks.
@NullMarked
package org.vexor.bench.netty;

import org.jspecify.annotations.NullMarked;
