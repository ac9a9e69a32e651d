/// HTTP/2 for client and proxy, on Netty's frame codec and stream multiplexer.
///
/// Start with [Http2Connection]; everything runs on its event loop. UDP payloads travel as capsules
/// under stream flow control. Netty does not check that a server has offered Extended CONNECT (RFC
/// 8441 §3), so this package does.
@NullMarked
@API(status = API.Status.INTERNAL)
package org.vexor.masque.http2;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
