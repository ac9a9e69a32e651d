/// The XDP program that redirects Vexor's datagrams to AF_XDP sockets and leaves all other traffic
/// to the kernel. Start with [XdpFilter], which is thread-safe.
///
/// The program never aborts, and passes whatever it cannot fully parse. It drops only datagrams to
/// open ports, and counts them in [FilterDrops]. Tests compare it with a Java model for every port
/// and for mutated frames.
@NullMarked
package org.vexor.linux.xdp.program;

import org.jspecify.annotations.NullMarked;
