package org.vexor.linux.xdp;

/// Whether an AF_XDP socket copies packets between the NIC and the UMEM.
public enum BindMode {
  /// XDP_COPY, which works on any device.
  COPY(2),
  /// XDP_ZEROCOPY. Binding fails with EOPNOTSUPP if the driver does not support it.
  ZERO_COPY(4),
  /// Zero-copy if available, otherwise copy; see [XdpSocket#zeroCopy()]. Some old i40e drivers
  /// accept the bind and fail only at the first send.
  EITHER(0);

  private final int flags;

  BindMode(int flags) {
    this.flags = flags;
  }

  int flags() {
    return flags;
  }
}
