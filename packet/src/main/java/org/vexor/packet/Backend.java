package org.vexor.packet;

/// The I/O mechanisms that a [PacketEngine] can use, listed in order of preference.
public enum Backend {
  AF_XDP("AF_XDP"),
  IO_URING("io_uring"),
  UDP("UDP"),
  TUNNEL("tunnel"),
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
