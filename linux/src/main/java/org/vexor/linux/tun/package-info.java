/// TUN interfaces. [TunDevice] reads and writes their packets, with one reader and one writer
/// thread at most, and [org.vexor.linux.netlink.InterfaceSetup] configures their addresses, routes
/// and MTU.
@NullMarked
package org.vexor.linux.tun;

import org.jspecify.annotations.NullMarked;
