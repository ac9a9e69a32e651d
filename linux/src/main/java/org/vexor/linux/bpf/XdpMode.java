package org.vexor.linux.bpf;

/// The XDP attach modes (include/uapi/linux/if_link.h).
public enum XdpMode {
  /// Native if the driver supports it, otherwise generic. [AttachedXdp] reports the result.
  AUTOMATIC(0),
  /// XDP_FLAGS_SKB_MODE: runs after sk_buff allocation, on any device.
  GENERIC(2),
  /// XDP_FLAGS_DRV_MODE: runs in the driver.
  NATIVE(4);

  private final int flags;

  XdpMode(int flags) {
    this.flags = flags;
  }

  int flags() {
    return flags;
  }
}
