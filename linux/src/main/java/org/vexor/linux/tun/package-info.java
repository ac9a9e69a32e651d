/// TUN interfaces. [TunDevice] reads and writes their packets, with one reader and one writer
/// thread at most, and [org.vexor.linux.netlink.InterfaceSetup] configures their addresses, routes
/// and MTU.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.linux.tun;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
