/// The proxy's side of bound UDP, which gives a client a public UDP port for exchanging datagrams
/// with any peer.
///
/// ```
/// client ◀─ UdpFlow ─ BindSession ─ PublicPort ◀─▶ any peer
///                        │ BoundUdpHandler allocates the port, AddressAllocator the address
/// ```
///
/// Access control applies to each datagram that a client sends. A peer reaches a client only if the
/// client has registered the uncompressed context, or a compressed context for that peer. All ports
/// of a client share one address. Users configure it with a [BindService]; [BoundUdpHandler] serves
/// the requests.
@NullMarked
package org.vexor.masque.bind.proxy;

import org.jspecify.annotations.NullMarked;
