/// QUIC throughput on Vexor's packet engines and on Netty's transports.
///
/// ```
/// QuicRates --job download | datagrams   server and client in one process, an event loop each
/// Carriers: those of [org.vexor.bench.netty.Transport] but AF_XDP, as both ends are on loopback;
///           quiche: none, see [BareLoop]
/// ```
///
/// One run prints one JSON line; `bench/quic` runs them in turn. Entry type: [QuicRates]. May not
/// be depended on by any other module.
@NullMarked
package org.vexor.bench.quic;

import org.jspecify.annotations.NullMarked;
