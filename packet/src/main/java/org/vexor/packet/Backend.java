package org.vexor.packet;

import org.apiguardian.api.API;

/// The I/O mechanisms that a [PacketEngine] can use. [#AF_XDP], [#IO_URING] and [#UDP] reach the
/// network directly, and are declared in order of preference, fastest first.
@API(status = API.Status.STABLE)
public enum Backend {
  /// AF_XDP sockets, which bypass the kernel's network stack.
  AF_XDP("AF_XDP"),
  /// Kernel UDP sockets that are driven through io_uring.
  IO_URING("io_uring"),
  /// Kernel UDP sockets that are driven with recvmmsg and sendmmsg, or through `DatagramChannel`.
  UDP("UDP"),
  /// A tunnel through a proxy.
  TUNNEL("tunnel"),
  /// A simulated network within this process.
  MEMORY("memory");

  private final String label;

  Backend(String label) {
    this.label = label;
  }

  /// Returns the display name.
  public String label() {
    return label;
  }
}
