/// The proxy's side of bound UDP.
///
/// ```
/// client ◀─ UdpFlow ─ BindSession ─ PublicPort ◀─▶ any peer
///                        │ BindDesk allocates the port, AddressAllocator the address
/// ```
///
/// Invariants: access control applies to each datagram that a client sends; a peer reaches a client
/// only through a context that covers it; all ports of a client share one address. Entry point:
/// [BindDesk].
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.masque.bind.proxy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
