/// AF_XDP sockets, their UMEM and their rings. The entry point is [XdpSocket].
///
/// ```
///                 our thread                       kernel
///   free frames --FillRing--------------------->  NIC queue
///   packets     <-ReceiveRing------------------   XDP program redirects (org.vexor.linux.xdp.program)
///   packets     --TransmitRing---------------->   NIC queue
///   free frames <-CompletionRing---------------   sent
/// ```
///
/// One thread owns a socket's rings. Ring operations neither allocate nor make system calls, and
/// indexes use release/acquire ordering. The layouts follow include/uapi/linux/if_xdp.h.
@NullMarked
package org.vexor.linux.xdp;

import org.jspecify.annotations.NullMarked;
