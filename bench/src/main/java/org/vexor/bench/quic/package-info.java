/// QUIC throughput on Vexor's packet engines and on Netty's transports; `bench/quic` runs
/// [QuicRates]. Server and client run in one process with one event loop each, on loopback, which
/// rules out AF_XDP.
@NullMarked
package org.vexor.bench.quic;

import org.jspecify.annotations.NullMarked;
