/// The proxy's tunnels, from admission to their end. Start with [FrontDesk]; each tunnel has a
/// [Session], and runs on its stream's event loop.
///
/// A tunnel's socket, quota and stream are released together. Every datagram is forwarded or
/// counted as dropped, and a slow client delays only itself.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.proxy.tunnel;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
