/// An HTTP/3 download and a stream echo written against Netty's QUIC API, without `org.vexor.quic`.
/// Only the event loop group and the channel class differ between Netty's transports and Vexor's.
/// `bench/http3` runs two [Http3Peer] processes over a veth pair; each prints one JSON line per
/// transfer.
@NullMarked
package org.vexor.bench.http3;

import org.jspecify.annotations.NullMarked;
