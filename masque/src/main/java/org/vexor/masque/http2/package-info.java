/// HTTP/2 for client and proxy, built on Netty's frame codec and stream multiplexer.
///
/// Start with [Http2Connection]; everything runs on its event loop. UDP payloads travel as
/// capsules, subject to stream flow control. Before sending an Extended CONNECT request, this
/// package checks that the server has offered Extended CONNECT (RFC 8441 §3), because Netty does
/// not check it.
@NullMarked
package org.vexor.masque.http2;

import org.jspecify.annotations.NullMarked;
