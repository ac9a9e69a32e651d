/// The CONNECT-IP proxy (RFC 9484). Start with [ConnectIpHandler], configured by an [IpService].
///
/// Each request has an `IpSession`, which holds a lease from the [IpPool], and an `IpForwarder`;
/// both run on the stream's event loop. Packets are forwarded to the kernel or directly to another
/// client, subject to the same access control as CONNECT-UDP. An address is leased to one tunnel at
/// a time, and is released whenever that tunnel ends.
@NullMarked
package org.vexor.masque.ip.proxy;

import org.jspecify.annotations.NullMarked;
