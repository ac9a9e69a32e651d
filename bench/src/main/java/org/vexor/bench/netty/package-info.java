/// A UDP echo with the same Netty handler on each of Netty's transports and on Vexor's.
/// `bench/netty-echo` runs [EchoServer] and [EchoLoad] on one core each, for each [Transport].
@NullMarked
package org.vexor.bench.netty;

import org.jspecify.annotations.NullMarked;
